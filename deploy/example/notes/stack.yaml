# A small application of the programs that many stacks are made of. README.md says how to run it.
version: "3.9"

services:
  # Two entrances, so that both ways to follow a service's tasks are shown.
  haproxy:
    image: haproxy:2.6
    stop_signal: SIGUSR1 # ends when all requests are answered
    networks: [front, back]
    ports:
      - "8080:8080"
      - {target: 8404, published: 8404, mode: host}
    configs:
      - source: haproxy.cfg
        target: /usr/local/etc/haproxy/haproxy.cfg
    deploy:
      mode: global
      labels: {prometheus-port: "8404"}
      update_config: {order: stop-first}

  nginx:
    image: nginx:1.22
    stop_signal: SIGQUIT
    networks: [front]
    ports: ["8081:80"]
    configs:
      - source: nginx.conf
        target: /etc/nginx/conf.d/default.conf
    deploy:
      replicas: 2

  web:
    image: notes:${RELEASE:-1}
    environment: {CACHE: cache}
    networks: [front, back]
    secrets: [db-password]
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:8000/health
      interval: 5s
      timeout: 10s
      retries: 5
      start_period: 60s
    deploy:
      replicas: 3
      update_config:
        order: start-first
        parallelism: 1
        failure_action: rollback
        monitor: 5s

  db:
    image: postgres:15
    stop_signal: SIGINT
    networks: [back]
    secrets: [db-password]
    environment:
      POSTGRES_USER: notes
      POSTGRES_DB: notes
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    volumes: ["db:/var/lib/postgresql/data"]
    stop_grace_period: 1m
    healthcheck:
      test: pg_isready -U notes
      interval: 5s
      timeout: 10s
      retries: 5
      start_period: 60s
    deploy:
      placement:
        constraints: [node.labels.disk == db]

  cache:
    image: redis:7.0
    networks: [back]

  cache-metrics:
    image: oliver006/redis_exporter:v1.45.0
    networks: [back]
    environment:
      REDIS_ADDR: redis://cache:6379
    deploy:
      labels: {prometheus-port: "9121"}

  prometheus:
    image: prom/prometheus:v2.42.0
    user: root # may read the socket
    networks: [front, back]
    ports: ["9090:9090"]
    configs:
      - source: prometheus.yml
        target: /etc/prometheus/prometheus.yml
    volumes:
      - ${SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
    deploy:
      placement:
        constraints: [node.role == manager]

networks:
  front:
  back:
    internal: true
    attachable: true

volumes:
  db:

secrets:
  db-password:
    file: ./db-password

configs:
  haproxy.cfg:
    file: ./haproxy.cfg
  nginx.conf:
    file: ./nginx.conf
  prometheus.yml:
    file: ./prometheus.yml
