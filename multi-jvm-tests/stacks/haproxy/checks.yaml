- name: both slots answer through two nodes
  about: web
  run: for host in $M1 $W2; do curl -sSm 2 "$host:8080/[1-4]" | sort -u; done
  right: 1:$RELEASE 2:$RELEASE 1:$RELEASE 2:$RELEASE
- name: a host outside of the swarm, by its name
  about: haproxy
  from: haproxy
  run: nslookup -type=a outside.example.test | sed -n '/^Name/,$s/^Address:.//p'
  right: $CLIENT
