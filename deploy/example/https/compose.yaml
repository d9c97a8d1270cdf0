# HTTPS for the services of a swarm, with certificates from Let's Encrypt. README.md says how to use it.
services:
  proxy:
    image: traefik:v3
    command:
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.network=proxy
      - --providers.swarm.refreshseconds=5
      - --entrypoints.http.address=:80
      - --entrypoints.http.http.redirections.entrypoint.to=https
      - --entrypoints.https.address=:443
      - --entrypoints.https.asdefault=true
      - --entrypoints.https.http.tls.certresolver=acme
      - --certificatesresolvers.acme.acme.email=${ACME_EMAIL:?set it to your e-mail address}
      - --certificatesresolvers.acme.acme.caserver=${ACME_SERVER:-https://acme-v02.api.letsencrypt.org/directory}
      - --certificatesresolvers.acme.acme.httpchallenge.entrypoint=http
      - --certificatesresolvers.acme.acme.storage=/certificates/acme.json
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --log.level=INFO
    ports: ["80:80", "443:443"]
    networks: [proxy]
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - certificates:/certificates
    deploy:
      # One replica, because Traefik cannot share certificates and challenges with another.
      replicas: 1
      placement:
        constraints: [node.role == manager]
      update_config: {order: start-first, failure_action: rollback}
      labels:
        # Traefik may read the swarm, and change nothing.
        io.skep.socket.role: viewer
        # It never starts without its certificates, as an authority limits how many it issues.
        io.skep.data.move: never

networks:
  proxy: {name: proxy, driver: overlay}

volumes:
  certificates:
