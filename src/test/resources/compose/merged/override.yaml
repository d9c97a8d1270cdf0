version: "3.8"
services:
  web:
    image: web:${RELEASE}
    read_only: false
    dns: [192.0.2.1]
    ports: ["8080:81"]
    volumes: ["/other:/b"]
    healthcheck: {test: [CMD, "false"]}
    networks: {front: {aliases: [two]}}
networks:
  front: {internal: true}
