# A file server that checks itself by name, and a backup with templates of its own in a variable.
services:
  app:
    image: toolbox:latest
    command: sh -c 'echo ok >/srv/.health && exec httpd -f -h /srv'
    init: true
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes: ["files:/srv:z"]
    healthcheck:
      test: wget -qO- http://app/.health
      interval: 5s
      start_period: 1m
    restart: unless-stopped
  backup:
    image: toolbox:latest
    command: sleep 1000d
    init: true
    environment:
      BACKUP_FILENAME: backup-%Y.{{ .Extension }}
      NOTE: "[{{if false}}never{{end}}]"
    volumes: ["files:/backup/files:ro", "./archive:/archive"]
    depends_on:
      app: {condition: service_healthy}
    restart: unless-stopped
  search:
    image: toolbox:latest
    command: httpd -f -h /etc
    init: true
    healthcheck:
      test: test ! -e /tmp/sick || { touch /tmp/noticed; false; }
      interval: 5s
      retries: 1
    restart: unless-stopped
volumes:
  files: {name: shared-files}
