# The application from its source, behind the proxy of ../https/compose.yaml. See README.md.
x-skep-format: stack
services:
  web:
    build: .
    networks: [proxy, back]
    secrets: [db-password]
    healthcheck:
      test: [CMD, python3, -c, "import urllib.request as r; r.urlopen('http://127.0.0.1:8000/health')"]
      interval: 5s
      start_period: 60s
    depends_on:
      db: {condition: service_healthy}
      # Traefik asks for a certificate when it sees this service, and must be reachable by then.
      proxy: {condition: service_started}
    deploy:
      replicas: 3
      update_config: {order: start-first}
      labels:
        traefik.enable: "true"
        traefik.http.routers.notes.rule: Host(`${DOMAIN:?set it to a name that leads to your nodes}`)
        traefik.http.services.notes.loadbalancer.server.port: "8000"
        traefik.swarm.lbswarm: "true"

  db:
    image: postgres:15
    stop_signal: SIGINT
    stop_grace_period: 1m
    networks: [back]
    secrets: [db-password]
    environment:
      POSTGRES_USER: notes
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    volumes: ["db:/var/lib/postgresql/data"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U notes
      interval: 5s
      start_period: 60s
    deploy:
      labels: {io.skep.data.move: never}

networks:
  back: {internal: true}

volumes:
  db:

secrets:
  db-password: {file: ./db-password}
