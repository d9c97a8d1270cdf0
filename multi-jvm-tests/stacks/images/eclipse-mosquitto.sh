# shellcheck shell=bash
debian mosquitto mosquitto-clients
account mosquitto 1883 mosquitto mosquitto/{config,data}
change 'CMD ["mosquitto", "-c", "/mosquitto/config/mosquitto.conf"]'
