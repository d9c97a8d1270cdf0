# A hardened MQTT broker, with an override file, a secret from a file and a config in line.
services:
  mosquitto:
    image: eclipse-mosquitto:2
    hostname: mqtt
    user: "1883:1883"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    tmpfs: [/tmp]
    pids_limit: 100
    ulimits: {nofile: {soft: 2048, hard: 4096}}
    volumes: ["data:/mosquitto/data"]
    configs: [{source: settings, target: /mosquitto/config/mosquitto.conf}]
    logging: {driver: json-file, options: {max-size: 1m}}
    restart: unless-stopped
  sensor:
    image: eclipse-mosquitto:2
    command: sleep 1000d
    init: true
    secrets: [topic]
    configs: [{source: greeting, target: /etc/greeting}]
    restart: unless-stopped
volumes:
  data: {driver: local}
configs:
  settings: {file: ./mosquitto.conf}
  greeting: {content: "hello from ${COMPOSE_PROJECT_NAME}"}
secrets:
  topic: {file: ./topic.txt}
