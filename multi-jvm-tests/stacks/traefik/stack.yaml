# Traefik finds two applications by their labels, through the Docker socket.
version: "3.9"
services:
  traefik:
    image: traefik:v3
    command:
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.refreshseconds=2
      - --entrypoints.web.address=:80
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
    ports:
      - {target: 80, published: 80, mode: host}
      - "8000:80"
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [proxy]
    deploy:
      placement: {constraints: [node.role == manager]}
  blog:
    image: nginx:stable
    environment: {SITE: blog, RELEASE: "${RELEASE:-1}"}
    configs: [{source: site, target: /etc/nginx/conf.d/default.conf}]
    networks: [proxy]
    deploy:
      replicas: 3
      update_config: {order: start-first, parallelism: 2}
      labels:
        - traefik.enable=true
        - traefik.http.routers.blog.rule=Host(`blog.example.test`)
        - traefik.http.services.blog.loadbalancer.server.port=80
  shop:
    image: nginx:stable
    environment: {SITE: shop, RELEASE: "${RELEASE:-1}"}
    configs: [{source: site, target: /etc/nginx/conf.d/default.conf}]
    networks: [proxy, default]
    deploy:
      mode: global
      placement: {constraints: [node.role == worker]}
      labels:
        - traefik.enable=true
        - traefik.swarm.network=proxy
        - traefik.http.routers.shop.rule=PathPrefix(`/shop`)
        - traefik.http.services.shop.loadbalancer.server.port=80
networks:
  proxy: {name: proxy, driver: overlay, attachable: true}
configs:
  site: {file: site.conf, template_driver: golang}
