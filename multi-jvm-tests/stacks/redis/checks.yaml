- name: usable Sentinels
  about: sentinel
  from: sentinel
  run: redis-cli -p 26379 sentinel ckquorum main | cut -d' ' -f1,2
  right: OK $TASKS
- name: a replica is ready to take over
  about: first
  from: sentinel
  run: redis-cli -p 26379 sentinel replicas main | grep -xA1 -e flags -e master-link-status | grep -x -e slave -e ok | sort -u
  right: ok slave
- name: members of a set, at the master that Sentinel names
  about: sentinel
  from: sentinel
  run: |
    master=$(redis-cli -p 26379 sentinel get-master-addr-by-name main | head -1)
    timeout 3 redis-cli -h $master sadd steps $STEP >/dev/null && redis-cli -h $master smembers steps | sort
  right: $WRITTEN
