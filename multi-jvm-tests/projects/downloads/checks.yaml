- name: files
  about: unpacker
  from: unpacker
  run: echo $STEP >/downloads/$STEP && ls /downloads
  right: $WRITTEN
- name: a file at the port of the VPN
  about: client
  from: host
  run: curl -sSm 2 $M1:9091/$STEP
  right: $STEP
- name: a file at the name of the VPN
  about: client
  from: indexer
  run: timeout 3 wget -qO- http://vpn:9091/$STEP
  right: $STEP
- {name: reaches the LAN, about: indexer, from: indexer, right: "1", run: &ping ping -c1 -W2 $CLIENT 2>&1 | grep -c 'bytes from'}
- {name: reaches the LAN, about: client, from: client, right: "0", run: *ping}
- {name: reaches the LAN, about: unpacker, from: unpacker, right: "0", run: *ping}
- name: a device
  about: vpn
  from: vpn
  run: stat -c '%F %t:%T' /dev/tunnel
  right: character special file 1:3
