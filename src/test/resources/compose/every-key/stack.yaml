# Every key that `docker stack deploy` takes. The lists are out of order on purpose.
version: "3.9"
x-common: &common
  image: busybox
services:
  web:
    image: registry.example/web:${TAG:-1}
    entrypoint: /bin/sh -c
    command: ["echo $$HOME", "$$$$", ""]
    hostname: "web-{{.Task.Slot}}"
    user: "1000:1000"
    working_dir: /srv
    tty: true
    stdin_open: true
    read_only: true
    init: false
    isolation: default
    stop_signal: SIGINT
    stop_grace_period: 1m30s
    cap_add: [sys_time, CAP_NET_ADMIN, CHOWN]
    cap_drop: [MKNOD, chown]
    dns: [192.0.2.9, 192.0.2.1]
    dns_search: example.org
    extra_hosts: ["zulu:192.0.2.2", "alpha:2001:db8::1", "gateway:host-gateway"]
    env_file: web.env
    environment:
      B: 2
      A: "a$$b"
      A1: "x: y # z"
      EMPTY: ""
      UNSET_EVERYWHERE:
      FLOAT: 1.10
      WORD: "no"
      LINES: "one\ntwo ü\n"
    labels: [b=$$2, a]
    sysctls: {net.core.somaxconn: 1024}
    ulimits:
      nproc: 65535
      nofile: {soft: 20000, hard: 40000}
      memlock: -1
    healthcheck:
      test: test -e /$$READY
      interval: 1m
      timeout: 500ms
      start_period: 1.5s
      retries: 4
    logging:
      driver: json-file
      options: {max-size: 1m, max-file: "3"}
    ports:
      - 9090:90
      - 8080:80/udp
      - 8080:80
      - 7098-7101:98-101
      - "3001"
      - "3000"
      - {target: 443, published: 8443}
      - {target: 53, published: 5353, protocol: udp, mode: host}
    networks:
      front:
        aliases: [www, app]
      back:
      outside:
    volumes:
      - data:/var/data:nocopy
      - ./site:/site:ro
      - /var/log:/logs:rshared
      - /anonymous
      - kept:/kept
      - {type: volume, source: named, target: /named, read_only: true}
      - {type: bind, source: /etc, target: /host/etc, consistency: cached}
      - {type: tmpfs, target: /scratch, tmpfs: {size: 1048576}}
    secrets:
      - password
      - {source: outer, target: other, uid: "1", gid: "2", mode: 0440}
    configs:
      - site
      - {source: named, target: /etc/named.conf, mode: 0400}
    deploy:
      replicas: 3
      endpoint_mode: vip
      labels: {tier: front}
      update_config:
        parallelism: 0
        delay: 10s
        failure_action: rollback
        monitor: 20s
        max_failure_ratio: 0.3
        order: start-first
      rollback_config: {delay: 1s}
      restart_policy: {condition: on-failure, delay: 0s, max_attempts: 3, window: 2m}
      resources:
        limits: {cpus: "0.35", memory: 1.5G, pids: 100}
        reservations:
          cpus: "0.001"
          memory: 20M
          generic_resources:
            - discrete_resource_spec: {kind: gpu, value: 2}
      placement:
        constraints: [node.role == worker, node.labels.a != b]
        preferences: [{spread: node.labels.zone}]
        max_replicas_per_node: 2
  plain: *common
  hub: {image: docker.io/library/busybox}
  port: {image: "localhost:5000/library/a"}
  pinned:
    image: team/a@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
  agent:
    <<: *common
    cap_drop: [ALL, MKNOD]
    healthcheck: {disable: true}
    restart: on-failure:3
    networks: [host]
    deploy: {mode: global, endpoint_mode: dnsrr}
  once:
    <<: *common
    deploy: {mode: replicated-job, replicas: 2}
  everywhere:
    <<: *common
    restart: "no"
    deploy: {mode: global-job}
  passed-over:
    <<: *common
    build: .
    cgroup_parent: parent
    container_name: one
    depends_on: [web]
    domainname: example.org
    expose: ["80"]
    external_links: [other]
    ipc: host
    links: [plain]
    mac_address: 02:42:ac:11:65:43
    network_mode: host
    pid: host
    privileged: true
    restart: always
    security_opt: ["no-new-privileges:true"]
    tmpfs: /run
    userns_mode: host
    deploy: {replicas: 0}
networks:
  front:
    driver: overlay
    driver_opts: {com.docker.network.driver.mtu: 1400}
    attachable: true
    labels: {a: b}
  back:
    name: a-back
    internal: true
    ipam:
      driver: default
      config: [{subnet: 10.77.0.0/24}]
  outside: {external: true}
  host: {external: {name: host}}
  unused:
volumes:
  data:
    driver: local
    driver_opts: {type: tmpfs, device: tmpfs}
    labels: {a: b}
  named: {name: "named-{{.Task.Slot}}"}
  kept: {external: true}
secrets:
  password: {file: password.txt, labels: {a: b}}
  outer: {external: true, name: zz-outer}
  unused: {file: password.txt}
configs:
  site: {file: web.env, template_driver: golang}
  named: {file: web.env, name: a-named}
