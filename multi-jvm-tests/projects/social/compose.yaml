# A social network behind the host's own proxy: a port on 127.0.0.1, and a store that is closed in.
services:
  redis:
    image: cache:latest
    command: redis-server --protected-mode no --appendonly yes
    networks: [inner]
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s
    volumes: ["./redis:/data"]
    restart: always
  web:
    image: cache:latest
    command: httpd -f -p 3000 -h /public
    init: true
    env_file: .env.production
    environment: {RELEASE: "${RELEASE:-1}"}
    networks: [outer, inner]
    ports: ["127.0.0.1:3000:3000"]
    depends_on: [redis]
    volumes: ["./public/system:/public"]
    restart: always
networks:
  outer:
  inner: {internal: true}
