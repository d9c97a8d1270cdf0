version: "3.9"
services:
  web:
    image: busybox:latest
    command: [sh, -c, 'cat /run/secrets/word /page >/tmp/index.html; exec httpd -f -p $$PORT -h /tmp']
    environment: {PORT: "80"}
    stop_grace_period: 100ms
    extra_hosts: ["old:192.0.2.7"]
    ulimits: {nofile: {soft: 100, hard: 200}}
    healthcheck: {test: [CMD, "true"], interval: 1s}
    networks: {back: {aliases: [www]}}
    ports: [{target: 80, published: 8080, mode: host}]
    secrets: [{source: word, mode: 0400}]
    configs: [page]
    deploy:
      mode: global
      endpoint_mode: dnsrr
      labels: {team: a}
      placement: {constraints: [node.labels.zone==a]}
      resources: {limits: {memory: 64M}, reservations: {cpus: "0.25"}}
      update_config: {parallelism: 2, delay: 90s, failure_action: rollback}
      restart_policy: {condition: any, delay: 1s}
  db:
    image: busybox:latest
    volumes: [data:/data]
    networks: [host]
    deploy: {replicas: 0}
networks:
  back: {attachable: true}
  host: {external: true}
volumes:
  data:
secrets:
  word: {external: true}
configs:
  page: {file: migration.yaml}
