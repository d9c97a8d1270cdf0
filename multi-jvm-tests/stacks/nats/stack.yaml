# A NATS cluster whose servers meet at a seed, and learn the addresses of each other from it.
version: "3.9"
x-nats: &nats
  image: nats:2
  command: >-
    --http_port 8222 --cluster_name main --cluster nats://0.0.0.0:6222
    --routes nats://tasks.hub:6222
services:
  hub:
    <<: *nats
    ports: [{target: 8222, published: 8222, mode: host}]
    deploy:
      placement: {constraints: [node.role == manager]}
  server:
    <<: *nats
    environment: {RELEASE: "${RELEASE:-1}"}
    networks:
      default: {aliases: [nats.example.test]}
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
