# Runs a member of a Copycat cluster: docker build --build-arg VERSION=0.3.0 -t copycat .
FROM node:22-slim
ARG VERSION=latest
RUN npm install --global --omit=dev "@copycat/cli@${VERSION}" && npm cache clean --force \
  && install --directory --owner=node --group=node /data
USER node
ENV NODE_ENV=production COPYCAT_DATA_DIR=/data/copycat COPYCAT_LISTEN=0.0.0.0
VOLUME /data
# 5001: members and clients. 8080: the probes /live and /ready. 9464: /metrics.
EXPOSE 5001 8080 9464
ENTRYPOINT ["copycat"]
CMD ["server", "--probe-port", "8080", "--metrics-port", "9464"]
