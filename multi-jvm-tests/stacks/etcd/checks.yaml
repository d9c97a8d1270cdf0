- name: keys
  about: etcd
  from: etcd
  run: etcdctl put $STEP $STEP >/dev/null && etcdctl get --prefix '' --print-value-only
  right: $WRITTEN
- name: healthy members
  about: etcd
  from: etcd
  run: etcdctl --command-timeout 1s endpoint health --cluster 2>&1 | grep -c 'is healthy'
  right: $TASKS
- name: a key through the virtual IP
  about: etcd
  from: etcd
  balanced: true
  run: etcdctl --endpoints etcd:2379 get deploy --print-value-only
  right: deploy
