- name: a message from each server reaches a subscriber at the seed
  about: server
  from: server
  run: |
    (sleep 0.5; (printf 'PUB %s 5\r\nhello\r\n' $STEP; sleep 0.3) | timeout 2 nc localhost 4222 >/dev/null) &
    (printf 'SUB %s 1\r\n' $STEP; sleep 1.2) | timeout 3 nc tasks.hub 4222 | grep -m1 hello
  right: hello
- name: a server answers at the alias
  about: server
  from: hub
  run: timeout 3 wget -qO- nats.example.test:8222/healthz
  right: '{"status":"ok"}'
