# Three instances on one machine. The first start:
#   docker compose up --build --detach && docker compose exec shop-1 copycat init
#
# Later, `up` would replace all three at once, and their running jobs would run twice. So update them one at a time:
#   for id in 1 2 3; do docker compose up --build --wait shop-$id || break; done
x-container: &container
  build: .
  # Passes on a SIGTERM that arrives before Node.js has a listener for it.
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  environment:
    COPYCAT_MEMBERS: shop-{1..3}
    COPYCAT_SECRET: ${COPYCAT_SECRET:?write it to the file .env}
    # Normally empty. See "A member has diverged" in the manual.
    COPYCAT_IGNORE_HASHES_BEFORE: ${COPYCAT_IGNORE_HASHES_BEFORE:-}
    # Only for a restore: a file in /backups.
    COPYCAT_RESTORE: ${COPYCAT_RESTORE:-}
    BACKUP_CRON: ${BACKUP_CRON:-}

x-instance: &instance
  <<: *container
  restart: unless-stopped
  # Longer than an instance needs to finish its requests and jobs.
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, node, --eval, "fetch('http://127.0.0.1:8000/ready').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
    # Loading a large state takes time. Without this, `up --wait` would give up after 30 seconds.
    start_period: 5m

# No `depends_on`: the first time, all instances wait for `copycat init`.
services:
  shop-1:
    <<: *instance
    hostname: shop-1
    ports: ['127.0.0.1:8001:8000']
    volumes: ['data-1:/data', 'backups:/backups']
  shop-2:
    <<: *instance
    hostname: shop-2
    ports: ['127.0.0.1:8002:8000']
    volumes: ['data-2:/data', 'backups:/backups']
  shop-3:
    <<: *instance
    hostname: shop-3
    ports: ['127.0.0.1:8003:8000']
    volumes: ['data-3:/data', 'backups:/backups']
  # Runs only on request: docker compose run --rm --service-ports console
  console:
    <<: *container
    profiles: [tools]
    command: [copycat, console, --host, 0.0.0.0, --port, '8004']
    ports: ['127.0.0.1:8004:8004']

volumes:
  data-1:
  data-2:
  data-3:
  # `docker compose down --volumes` deletes this one too, so copy the backups off the machine.
  backups:
