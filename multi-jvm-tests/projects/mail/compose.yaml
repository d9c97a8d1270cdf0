# A mail server's network: a subnet of its own, a fixed address, aliases and a host name with a domain.
services:
  policy:
    image: toolbox:latest
    command: httpd -f -h /etc
    init: true
    networks:
      mail: {ipv4_address: 10.55.1.254, aliases: [rspamd]}
    restart: always
  smtp:
    image: toolbox:latest
    command: httpd -f -p 25 -h /etc
    init: true
    hostname: mx
    domainname: example.test
    environment: {RELEASE: "${RELEASE:-1}"}
    ports: ["2525:25"]
    stop_grace_period: 5s
    networks:
      mail: {aliases: [postfix]}
    restart: always
  filter:
    image: toolbox:latest
    command: sleep 1000d
    init: true
    cap_add: [NET_ADMIN]
    networks: [mail]
    restart: always
networks:
  mail:
    driver: bridge
    ipam:
      config: [{subnet: 10.55.1.0/24}]
