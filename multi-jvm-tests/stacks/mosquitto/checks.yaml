- name: retained messages, at a host name completed by the search domain
  about: broker
  from: client
  run: |
    timeout 3 mosquitto_pub -h mqtt -q 1 -r -t steps/$STEP -m $STEP &&
      mosquitto_sub -h mqtt -t 'steps/#' -W 1 2>/dev/null | sort
  right: $WRITTEN
- name: a message through the routing mesh of another node
  about: broker
  from: client
  balanced: true
  run: timeout 3 mosquitto_sub -h $W2 -t steps/deploy -C 1
  right: deploy
