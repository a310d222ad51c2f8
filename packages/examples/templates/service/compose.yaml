# Three instances on one machine: docker compose up --build
x-instance: &instance
  build: .
  restart: unless-stopped
  # Longer than an instance needs to finish its requests and jobs.
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, node, --eval, "fetch('http://127.0.0.1:8000/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
  environment:
    COPYCAT_MEMBERS: shop-{1..3}
    COPYCAT_SECRET: ${COPYCAT_SECRET:?write it to the file .env}
    # After the first start, write the id that it has logged to the file .env. Then lost volumes cannot begin a second cluster.
    COPYCAT_CLUSTER_ID: ${COPYCAT_CLUSTER_ID:-}
    # Normally empty. See "A member has diverged" in the manual.
    COPYCAT_IGNORE_HASHES_BEFORE: ${COPYCAT_IGNORE_HASHES_BEFORE:-}

# No `depends_on`: the first time, each instance waits until it has met the other two.
services:
  shop-1:
    <<: *instance
    hostname: shop-1
    ports: ['127.0.0.1:8001:8000']
    volumes: ['data-1:/data']
  shop-2:
    <<: *instance
    hostname: shop-2
    ports: ['127.0.0.1:8002:8000']
    volumes: ['data-2:/data']
  shop-3:
    <<: *instance
    hostname: shop-3
    ports: ['127.0.0.1:8003:8000']
    volumes: ['data-3:/data']

volumes:
  data-1:
  data-2:
  data-3:
