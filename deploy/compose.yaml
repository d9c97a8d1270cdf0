# Runs a Skep daemon in a container, with the host's Docker Engine:
#   ./skep package image && docker load -i target/dist/skep-*-image.tar.gz
#   docker compose -f deploy/compose.yaml up -d
services:
  skep:
    image: skep:latest
    pull_policy: never
    labels: {io.skep.socket: engine}
    network_mode: host
    pid: host
    # For networks and mounted sockets, see skep.service; the daemon also writes to /proc/sys/net.
    cap_add: [NET_ADMIN, SYS_ADMIN, SYS_PTRACE]
    security_opt: [apparmor=unconfined, systempaths=unconfined]
    restart: unless-stopped
    stop_grace_period: 20s
    volumes:
      # Not a named volume, which operators could give to their services.
      - /var/lib/skep:/var/lib/skep
      # Has both sockets, and the files of secrets, which the engine must find at the same paths.
      - /run:/run
