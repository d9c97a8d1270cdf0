# Runs a Skep daemon in a container, with the host's Docker Engine:
#   ./skep package image && docker load -i target/dist/skep-*-image.tar.gz
#   docker compose -f deploy/compose.yaml up -d
services:
  skep:
    image: skep:latest
    pull_policy: never
    network_mode: host
    pid: host
    privileged: true
    restart: unless-stopped
    stop_grace_period: 20s
    volumes:
      - skep:/var/lib/skep
      # Has both sockets, and the files of secrets, which the engine must find at the same paths.
      - /run:/run

volumes:
  skep:
