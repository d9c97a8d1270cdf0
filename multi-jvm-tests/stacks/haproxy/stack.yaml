# HAProxy on each node balances over the tasks that DNS names, in an internal network.
version: "3.9"
services:
  haproxy:
    image: haproxy:lts
    stop_signal: SIGUSR1
    ports: [{target: 8080, published: 8080, mode: host}]
    configs: [{source: haproxy, target: /usr/local/etc/haproxy/haproxy.cfg}]
    networks: [front, back]
    deploy:
      mode: global
  web:
    image: nginx:stable
    environment: {RELEASE: "${RELEASE:-1}"}
    configs: [{source: site, target: /etc/nginx/conf.d/default.conf}]
    networks: [back]
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
networks:
  front:
  back:
    internal: true
    ipam: {config: [{subnet: 10.77.0.0/22}]}
configs:
  haproxy: {file: haproxy.cfg}
  site: {file: site.conf, template_driver: golang}
