# What `skep deploy` adds to stack.yaml: an order, a migration and a canary. See README.md.
services:
  migrate:
    image: postgres:15
    entrypoint: [sh, -c]
    command:
      - >-
        PGPASSWORD=$$(cat /run/secrets/db-password)
        psql -h db -U notes --single-transaction -v ON_ERROR_STOP=1 -f /schema.sql
    networks: [back]
    secrets: [db-password]
    configs: [schema.sql]
    depends_on:
      db: {condition: service_healthy}

  db:
    shm_size: 128m
    deploy:
      labels: {io.skep.data.move: never}

  web:
    depends_on:
      migrate: {condition: service_completed_successfully}
      cache: {condition: service_started}
    deploy:
      labels:
        io.skep.canary: "1"
        io.skep.canary.promote-after: 15s

  nginx:
    depends_on: [web]

  haproxy:
    depends_on: [web]

configs:
  schema.sql:
    file: ./schema.sql
