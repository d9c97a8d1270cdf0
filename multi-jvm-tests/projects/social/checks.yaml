- name: keys
  about: redis
  from: web
  run: timeout 3 redis-cli -h redis set $STEP 1 >/dev/null && redis-cli -h redis keys '*' | sort
  right: $WRITTEN
- name: a page at 127.0.0.1
  about: web
  from: host
  run: echo $STEP >public/system/index.html && curl -sSm 2 127.0.0.1:3000
  right: $STEP
- name: no page from outside
  about: web
  run: curl -sm 2 $M1:3000 || echo closed
  right: closed
- {name: reaches the LAN, about: web, from: web, right: "1", run: &ping ping -c1 -W2 $CLIENT 2>&1 | grep -c 'bytes from'}
- {name: reaches the LAN, about: redis, from: redis, right: "0", run: *ping}
- name: values of the env_file
  about: web
  from: web
  run: echo "$SENDER $DSN $ORIGIN"
  right: Social <mail@example.test> https://key@example.test/1 https://redis.example.test
