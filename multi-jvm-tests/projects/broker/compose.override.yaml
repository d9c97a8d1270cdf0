services:
  mosquitto:
    environment: {RELEASE: "${RELEASE:-1}"}
    ports: ["1883:1883"]
