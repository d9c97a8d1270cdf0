# PostgreSQL in its two usual shapes: "db" with just a named volume, and "ledger" tied to a node.
version: "3.9"
x-postgres: &postgres
  image: postgres:latest
  environment:
    RELEASE: "${RELEASE:-1}"
    POSTGRES_PASSWORD_FILE: /run/secrets/password
  secrets: [password]
  stop_signal: SIGINT
  healthcheck:
    test: [CMD, pg_isready]
    interval: 4s
    start_period: 2m
services:
  db:
    <<: *postgres
    volumes:
      - db:/var/lib/postgresql/data
      - {type: tmpfs, target: /dev/shm, tmpfs: {size: 134217728}}
  ledger:
    <<: *postgres
    volumes: ["ledger:/var/lib/postgresql/data"]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.labels.storage == true]}
  client:
    image: postgres:latest
    command: [sleep, 1000d]
    init: true
    environment: {PGPASSFILE: /run/secrets/pgpass, PGCONNECT_TIMEOUT: 3}
    secrets: [{source: pgpass, uid: "999", gid: "999", mode: 0400}]
    deploy:
      placement: {constraints: [node.role == manager]}
volumes:
  db:
  ledger:
secrets:
  password: {file: password.txt}
  pgpass: {file: pgpass.txt}
