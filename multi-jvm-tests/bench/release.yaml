# The project of "skep bench-release": five services with health checks, three levels deep.
x-service: &service
  image: busybox
  restart: unless-stopped
  environment:
    PAGE: ok
  command:
    - sh
    - -c
    - mkdir /www; echo $$PAGE >/www/index.html; trap exit TERM; httpd -f -h /www & wait
  healthcheck:
    test: [CMD, wget, -qO, /dev/null, "http://127.0.0.1/"]
    interval: 1s

services:
  db:
    <<: *service
    volumes: ["data:/data"]
  cache:
    <<: *service
  api:
    <<: *service
    depends_on:
      db: {condition: service_healthy}
      cache: {condition: service_healthy}
  worker:
    <<: *service
    depends_on:
      db: {condition: service_healthy}
  web:
    <<: *service
    environment:
      PAGE: release-1
    ports: ["8080:80"]
    depends_on:
      api: {condition: service_healthy}

volumes:
  data:
