# `docker compose config` refuses this file, and `docker stack deploy` takes it.
services:
  a:
    image: busybox
    depends_on: [b, nobody]
    container_name: one
    network_mode: host
    networks: {default: {driver_opts: {a: b}}}
    deploy: {replicas: 2}
    oom_score_adj: 100
    credential_spec: {file: spec.json}
    healthcheck: {start_interval: 1s}
    ports: ["8000-8002:80"]
    secrets: [vault]
  b:
    image: busybox
    depends_on: [a]
    entrypoint: ""
    ulimits: {core: 0}
    env_file: odd.env
secrets:
  vault: {driver: vault, driver_opts: {path: a}}
