- name: a new sample of the host
  about: prometheus
  run: |
    curl -sSm 2 -G $M1:9090/api/v1/query --data-urlencode 'query=last_over_time(node_uname_info[7s])' | grep -o '"nodename":"[^"]*"'
  right: '"nodename":"m1"'
- name: files in the volume
  about: prometheus
  from: prometheus
  run: mkdir -p marks && touch marks/$STEP && ls marks
  right: $WRITTEN
- name: sees the engine's process
  about: exporter
  from: exporter
  run: pidof dockerd | wc -w
  right: "1"
