# With override.yaml: what the two tools merge, interpolate or split differently.
version: "3.8"
services:
  web:
    image: web:1
    command: serve --name 'a b' "c\nd" && echo done
    env_file: quoted.env
    environment: {RELEASE: "", KEPT: base}
    read_only: true
    dns: [192.0.2.1]
    ports: ["8080:80", "53:53", "53:53/udp"]
    volumes: ["/z:/z", "/a:/a:z", "/m:/m:cached"]
    extra_hosts: {zulu: 192.0.2.2, alpha: 192.0.2.3}
    secrets: [{source: key, target: /run/secrets/key}]
    healthcheck: {test: [CMD, "true"]}
    restart: on-failure
    networks: {front: {aliases: [one]}}
networks:
  front: {attachable: true}
secrets:
  key: {file: quoted.env}
