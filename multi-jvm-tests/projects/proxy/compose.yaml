# Traefik finds containers by their labels through the Docker socket, in a network that exists.
services:
  traefik:
    image: traefik:v3
    container_name: traefik
    command:
      - --providers.docker.exposedbydefault=false
      - --providers.docker.network=edge
      - --entrypoints.web.address=:80
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
    ports: ["80:80"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    security_opt: ["no-new-privileges:true"]
    networks: [edge]
    restart: unless-stopped
  blog:
    image: toolbox:latest
    command: sh -c 'echo blog $$RELEASE $$(hostname) >/tmp/index.html && exec httpd -f -h /tmp'
    init: true
    environment: {RELEASE: "${RELEASE:-1}"}
    networks: [edge, default]
    deploy: {replicas: 2}
    labels:
      - traefik.enable=true
      - traefik.http.routers.blog.rule=Host(`blog.example.test`)
      - traefik.http.services.blog.loadbalancer.server.port=80
    restart: unless-stopped
  # Traefik names the service and the default rule of these after Compose's labels.
  shop:
    image: toolbox:latest
    command: sh -c 'echo shop $$(hostname) >/tmp/index.html && exec httpd -f -h /tmp'
    init: true
    expose: ["80"]
    networks: [edge]
    deploy: {replicas: 2}
    labels:
      - traefik.enable=true
      - traefik.http.routers.shop.rule=Host(`shop.example.test`)
      - traefik.http.routers.shop.service=shop-proxy
    restart: unless-stopped
  plain:
    image: toolbox:latest
    command: sh -c 'echo plain >/tmp/index.html && exec httpd -f -h /tmp'
    init: true
    expose: ["80"]
    networks: [edge]
    labels: [traefik.enable=true]
    restart: unless-stopped
networks:
  edge: {external: true}
