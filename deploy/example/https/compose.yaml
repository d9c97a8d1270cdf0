# HTTPS for the services of a swarm, with certificates from Let's Encrypt. README.md says how to use it.
x-skep-format: stack
services:
  proxy:
    image: traefik:v3
    init: true
    # Traefik starts with the newest copy of its certificates, and sends each change to all managers.
    entrypoint:
      - sh
      - -c
      - |
        umask 077
        copies=http://certificates/cgi-bin/acme
        until timeout 20 wget -q -O /tmp/acme.json "$$copies?newest"; do sleep 1; done
        while sleep 1; do
          round=$$(((round + 1) % 60))
          [ $$round != 1 ] && cmp -s /tmp/acme.json /tmp/sent && continue
          cp /tmp/acme.json /tmp/sent
          timeout 20 wget -q -O /dev/null --post-file /tmp/sent "$$copies?all" || rm /tmp/sent
        done &
        exec traefik "$$@"
      - traefik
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
      - --certificatesresolvers.acme.acme.storage=/tmp/acme.json
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --log.level=INFO
      - --entrypoints.health.address=127.0.0.1:8082
      - --ping.entrypoint=health
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:8082/ping
      interval: 3s
      start_period: 2m
    ports: ["80:80", "443:443"]
    networks: [proxy, certificates]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    deploy:
      # One replica, because Traefik cannot share orders and challenges with another.
      replicas: 1
      placement:
        constraints: [node.role == manager]
      update_config: {order: start-first, failure_action: rollback}
      restart_policy: {delay: 1s}
      labels:
        # Traefik may read the swarm, and change nothing.
        io.skep.socket.role: viewer

  # Keeps a copy of Traefik's certificates on each manager, for the proxy's next task.
  certificates:
    image: busybox:1.37
    init: true
    command:
      - sh
      - -ec
      - |
        mkdir -p /tmp/www/cgi-bin
        cat >/tmp/www/cgi-bin/acme <<'END'
        #!/bin/sh
        umask 077
        cd /certificates
        peers() { nslookup -type=a tasks.certificates. | sed -n 's/^Address: *\([0-9.]*\)$$/\1/p'; }
        ask() { timeout 3 wget -q -O - "$$@"; }
        new=$$(mktemp)
        trap 'rm -f $$new $$new.*' EXIT
        case $$QUERY_STRING in
          own) printf '\r\n%s\n' "$$(stat -c %Y acme.json || echo 0)" && cat acme.json ;;
          newest)
            for peer in $$(peers); do
              ask "http://$$peer/cgi-bin/acme?own" >$$new && [ -s $$new ] && cp $$new "$$new.$$(head -n 1 $$new)"
            done
            newest=$$(ls $$new.* | sort | tail -n 1)
            [ -n "$$newest" ] || { printf 'Status: 503\r\n\r\n' && exit; }
            printf 'Content-Length: %s\r\n\r\n' "$$(tail -n +2 "$$newest" | wc -c)" && tail -n +2 "$$newest"
            ;;
          all)
            cat >$$new
            for peer in $$(peers); do ask --post-file $$new "http://$$peer/cgi-bin/acme?store" & done
            wait && printf '\r\n'
            ;;
          store)
            cat >$$new
            # Only a complete file ends with a brace on a line of its own.
            [ "$$(tail -n 1 $$new)" != '}' ] || cmp -s $$new acme.json ||
              { cp $$new next.$$$$ && sync next.$$$$ && mv next.$$$$ acme.json; }
            printf '\r\n'
            ;;
        esac 2>/dev/null
        END
        chmod +x /tmp/www/cgi-bin/acme
        exec httpd -f -h /tmp/www
    networks: [certificates]
    volumes: ["certificates:/certificates"]
    deploy:
      mode: global
      placement:
        constraints: [node.role == manager]
      labels: {io.skep.data.move: freely}

  # Gives each manager Traefik's image, so that the proxy needs no download after a failure.
  image:
    image: traefik:v3
    entrypoint: [traefik, version]
    networks: [certificates]
    deploy:
      mode: global-job
      placement:
        constraints: [node.role == manager]

networks:
  proxy: {name: proxy, driver: overlay}
  certificates: {driver: overlay, internal: true, driver_opts: {encrypted: "true"}}

volumes:
  certificates:
