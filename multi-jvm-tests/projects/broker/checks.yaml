- name: retained messages, at the broker's host name
  about: mosquitto
  from: sensor
  run: |
    timeout 3 mosquitto_pub -h mqtt -q 1 -r -t "$(cat /run/secrets/topic)/$STEP" -m $STEP &&
      mosquitto_sub -h mqtt -t 'steps/#' -W 1 2>/dev/null | sort
  right: $WRITTEN
- name: a message at the host's address, by the port of the override file
  about: mosquitto
  from: sensor
  run: timeout 3 mosquitto_sub -h $M1 -t steps/$STEP -C 1
  right: $STEP
- name: limits
  about: mosquitto
  from: mosquitto
  run: ulimit -Sn; ulimit -Hn; touch /tmp/x; touch /mosquitto/x
  right: "2048 4096 touch: /mosquitto/x: Read-only file system"
- name: a config in line
  about: sensor
  from: sensor
  run: cat /etc/greeting
  right: hello from broker
