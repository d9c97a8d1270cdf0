- name: targets from the swarm's tasks
  about: exporter
  run: curl -sSm 3 "$M1:9090/api/v1/targets?state=active&scrapePool=tasks" | grep -o '"health":"[a-z]*' | cut -d'"' -f4 | uniq -c
  right: $TASKS up
- name: targets from DNS
  about: exporter
  run: curl -sSm 3 "$M1:9090/api/v1/targets?state=active&scrapePool=dns" | grep -o '"health":"[a-z]*' | cut -d'"' -f4 | uniq -c
  right: $TASKS up
- name: targets from the swarm's nodes
  about: prometheus
  run: curl -sSm 3 "$M1:9090/api/v1/targets?state=active&scrapePool=managers" | grep -oE '"(instance|health)":"[^"]*' | cut -d'"' -f4
  right: $M1:9090 up
- name: stored samples name the node that they came from
  about: prometheus
  run: |
    curl -sSm 3 $M1:9090/api/v1/query -d 'query=node_uname_info{job="tasks"}[1h]' |
      grep -o '"node":"[^"]*","nodename":"[^"]*' | cut -d'"' -f4,8 | tr '"' = | sort -u
  right: m1=m1 w1=w1 w2=w2
