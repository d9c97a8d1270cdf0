# A wiki in the style of older files: links, and data in volumes that have no name.
version: "2.1"
services:
  wiki:
    image: cache:latest
    command: sleep 1000d
    init: true
    environment:
      - RELEASE=${RELEASE:-1}
    links: ["store:database"]
    volumes: [/var/www/images]
    restart: unless-stopped
  store:
    image: cache:latest
    command: redis-server --protected-mode no --appendonly yes
    environment:
      - RELEASE=${RELEASE:-1}
    expose: ["6379"]
    restart: unless-stopped
