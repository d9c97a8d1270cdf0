# A site whose page comes from its database, for "skep bench-migration". It uses neither virtual
# IPs nor the routing mesh, which Docker Swarm lacks on kernels without IPVS.
version: "3.9"
services:
  db:
    image: postgres:latest
    environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    stop_signal: SIGINT
    healthcheck: {test: [CMD, pg_isready], interval: 2s, start_period: 2m}
    volumes: ["data:/var/lib/postgresql/data"]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.labels.storage == true]}
  web:
    image: postgres:latest
    init: true
    environment: {PGHOST: db, PGCONNECT_TIMEOUT: 1}
    secrets: [password]
    entrypoint: [sh, -c]
    command:
      - |
        mkdir /tmp/cgi-bin && cd /tmp
        printf '#!/bin/sh\necho\npsql -qAtc "select 42"\n' >cgi-bin/page && chmod +x cgi-bin/page
        PGPASSWORD=$$(cat /run/secrets/password) exec httpd -f -p 8080
    ports: [{target: 8080, published: 8080, mode: host}]
    deploy: {mode: global, endpoint_mode: dnsrr}
volumes:
  data:
secrets:
  password: {file: ../stacks/postgres/password.txt}
