x-skep-context: prod
x-skep-format: stack
services:
  web:
    build: .
    x-skep-https: ${DOMAIN:?}:8000
    secrets: [db-password]
    healthcheck:
      test: [CMD, python3, -c, "import urllib.request as r; r.urlopen('http://127.0.0.1:8000/health')"]
      interval: 5s
      start_period: 60s
    depends_on:
      db: {condition: service_healthy}
    deploy:
      replicas: 3
      update_config: {order: start-first}
  db:
    image: postgres:15
    stop_signal: SIGINT
    stop_grace_period: 1m
    secrets: [db-password]
    environment:
      POSTGRES_USER: notes
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U notes
      interval: 5s
      start_period: 60s
volumes:
  db:
secrets:
  db-password: {file: ./db-password}
