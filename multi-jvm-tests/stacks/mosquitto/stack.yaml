# A hardened MQTT broker that keeps retained messages, and a client with name settings of its own.
version: "3.9"
services:
  broker:
    image: eclipse-mosquitto:2
    hostname: mqtt.example.test
    user: "1883:1883"
    read_only: true
    cap_drop: [ALL]
    sysctls: {net.core.somaxconn: 512}
    environment: {RELEASE: "${RELEASE:-1}"}
    ports: ["1883:1883"]
    volumes: ["data:/mosquitto/data", {type: tmpfs, target: /tmp}]
    configs: [{source: settings, target: /mosquitto/config/mosquitto.conf, gid: "1883", mode: 0440}]
    deploy:
      placement: {constraints: [node.labels.storage == true]}
  client:
    image: eclipse-mosquitto:2
    command: [sleep, 1000d]
    init: true
    dns_search: [example.test]
    extra_hosts: ["sensor.example.test:192.0.2.7"]
    deploy:
      placement: {constraints: [node.role == manager]}
volumes:
  data:
configs:
  settings: {file: mosquitto.conf}
