# Redis with a replica, and a Sentinel on each node. Each rewrites its settings in its volume.
version: "3.9"
x-redis: &redis
  image: redis:7
  command: [sh, -c, "cp -n /redis.conf . && exec redis-server /data/redis.conf"]
  configs: [{source: redis, target: /redis.conf, mode: 0644}]
services:
  first:
    <<: *redis
    environment: {NAME: first}
    volumes: ["first:/data"]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.labels.storage == true]}
  second:
    <<: *redis
    environment: {NAME: second, REPLICA_OF: first, RELEASE: "${RELEASE:-1}"}
    volumes: ["second:/data"]
    deploy:
      endpoint_mode: dnsrr
      placement: {constraints: [node.role == manager]}
  sentinel:
    image: redis:7
    hostname: "sentinel-{{.Node.Hostname}}"
    command:
      - sh
      - -c
      - |
        [ -e sentinel.conf ] || sed "s/HOSTNAME/$$HOSTNAME/" /sentinel.conf >sentinel.conf
        exec redis-sentinel /data/sentinel.conf
    configs: [{source: sentinel, target: /sentinel.conf, mode: 0644}]
    volumes: ["sentinel:/data"]
    deploy:
      mode: global
volumes:
  first:
  second:
  sentinel:
configs:
  redis: {file: redis.conf, template_driver: golang}
  sentinel: {file: sentinel.conf}
