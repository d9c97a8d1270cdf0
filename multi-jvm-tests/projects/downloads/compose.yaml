# A client that may use only the network of a VPN, whose route keeps it from the LAN.
services:
  vpn:
    image: toolbox:latest
    command: sh -c 'ip route add unreachable 10.202.0.254 && exec sleep 1000d'
    init: true
    cap_add: [NET_ADMIN]
    devices: ["/dev/null:/dev/tunnel"]
    sysctls: [net.ipv4.conf.all.src_valid_mark=1]
    environment: {RELEASE: "${RELEASE:-1}"}
    ports: ["9091:9091"]
    healthcheck:
      test: ip route | grep -q unreachable
      interval: 5s
    restart: unless-stopped
  client:
    image: toolbox:latest
    command: httpd -f -p 9091 -h /downloads
    init: true
    network_mode: service:vpn
    volumes: ["./downloads:/downloads"]
    depends_on:
      vpn: {condition: service_healthy}
    restart: unless-stopped
  indexer:
    image: toolbox:latest
    command: sleep 1000d
    init: true
    restart: unless-stopped
  unpacker:
    image: toolbox:latest
    command: sleep 1000d
    init: true
    network_mode: none
    volumes: ["./downloads:/downloads"]
    restart: unless-stopped
