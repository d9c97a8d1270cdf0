# A cluster of three RabbitMQ nodes, named after their slots.
version: "3.9"
services:
  rabbitmq:
    image: rabbitmq:management
    hostname: "rabbit-{{.Task.Slot}}"
    environment:
      RELEASE: "${RELEASE:-1}"
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none
    ports: [{target: 15672, published: 15672, mode: host}]
    volumes: ["data:/var/lib/rabbitmq"]
    configs: [{source: settings, target: /etc/rabbitmq/rabbitmq.conf}]
    secrets:
      - {source: cookie, target: /var/lib/rabbitmq/.erlang.cookie, uid: "999", gid: "999", mode: 0600}
    ulimits: {nofile: {soft: 4096, hard: 4096}}
    deploy:
      replicas: 3
      placement: {max_replicas_per_node: 1}
      update_config: {delay: 15s}
volumes:
  data:
configs:
  settings: {file: rabbitmq.conf}
secrets:
  cookie: {file: cookie.txt}
