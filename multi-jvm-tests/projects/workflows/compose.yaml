# A scheduler of workflows: one-off services prepare its database, and only one of them is awaited.
x-common: &common
  image: database:latest
  environment: {PGHOST: postgres, PGUSER: postgres, PGPASSWORD: example, RELEASE: "${RELEASE:-1}"}
  volumes: ["./runs:/runs"]
  depends_on:
    postgres: {condition: service_healthy}
services:
  postgres:
    image: database:latest
    environment: {POSTGRES_PASSWORD: example}
    volumes: ["postgres-data:/var/lib/postgresql/data"]
    healthcheck:
      test: [CMD, pg_isready, -h, localhost]
      interval: 5s
      start_period: 2m
    restart: always
  migrate:
    <<: *common
    command:
      - sh
      - -ec
      - |
        psql -c 'create table if not exists steps (name text)' \
          -c 'create table if not exists releases (number int)' -c "insert into releases values ($$RELEASE)"
        mktemp /runs/migrate.XXXXXX
  seed:
    <<: *common
    command: mktemp /runs/seed.XXXXXX
  scheduler:
    <<: *common
    command: sh -c 'psql -Atc "select max(number) from releases" >/tmp/schema && exec sleep 1000d'
    init: true
    depends_on:
      migrate: {condition: service_completed_successfully}
    restart: always
  debug:
    <<: *common
    command: mktemp /runs/debug.XXXXXX
    profiles: [debug]
volumes:
  postgres-data:
