# The keys that run on every engine. InspectLikeComposeTest starts this project under Compose and
# under Skep. A difference is allowed only in the services that have the key which causes it.
name: usual
version: "3"
x-skep-format: compose
include:
  - {path: included.yaml, env_file: included.env, project_directory: .}
x-idle: &idle {image: busybox, command: [sleep, "9999"], stop_signal: SIGKILL, restart: always}
services:
  plain: *idle
  process:
    <<: *idle
    entrypoint: [env, "A=$$1"]
    environment: {B: "{{ .C }}", EMPTY: "", UNSET: null}
    env_file: [{path: service.env, format: raw, required: true}]
    working_dir: /tmp
    user: "1000:1000"
    group_add: ["20"]
    hostname: box
    domainname: example.org
    container_name: named
    init: true
    tty: true
    stdin_open: true
    read_only: true
    stop_grace_period: 40s
    labels: {a: b}
    label_file: [service.env]
    isolation: default
    platform: linux
    pull_policy: never
    runtime: runc
    restart: unless-stopped
    logging: {driver: json-file, options: {max-size: 1m}}
    healthcheck: {test: [CMD, "true"], interval: 1s, timeout: 20s, retries: 30, start_period: 1m}
  extending:
    extends: {file: included.yaml, service: included}
    secrets: !reset []
    entrypoint: []
    healthcheck: {disable: true}
    restart: "on-failure:3"
    profiles: [chosen]
  limited:
    <<: *idle
    mem_limit: 64m
    mem_reservation: 32m
    memswap_limit: 128m
    mem_swappiness: 10
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    pids_limit: 100
    oom_score_adj: 100
    oom_kill_disable: true
    ulimits: {nofile: {soft: 512, hard: 1024}, nproc: 4000}
  quota:
    <<: *idle
    cpu_quota: 25000
    cpu_period: 50000
  reserving:
    <<: *idle
    restart: "no"
    deploy:
      resources:
        limits: {cpus: "0.5", memory: 64m, pids: 100}
        reservations: {cpus: "999", memory: 32m}
  confined:
    <<: *idle
    cap_add: [NET_ADMIN]
    cap_drop: [MKNOD]
    security_opt: [no-new-privileges=true, seccomp=unconfined, apparmor=unconfined, label=disable]
    sysctls: {net.ipv4.ip_forward: 1}
    devices: [{source: /dev/null, target: /dev/other, permissions: rw}]
    device_cgroup_rules: ["c 1:3 rw"]
    ipc: shareable
    cgroup: private
    cgroup_parent: ${CGROUP}
  unconfined:
    <<: *idle
    network_mode: host
    pid: host
    uts: host
    userns_mode: host
    ipc: host
  sharing:
    <<: *idle
    network_mode: service:confined
    ipc: service:confined
    pid: service:confined
    volumes_from: ["mounting:ro"]
    security_opt: [systempaths=unconfined]
  sealed: {<<: *idle, network_mode: none}
  bridged: {<<: *idle, network_mode: bridge, ports: [{target: 80, published: "6020", mode: host}]}
  mounting:
    <<: *idle
    volumes:
      - ./site:/short:ro
      - {type: bind, source: ./missing, target: /created}
      - type: bind
        source: ./site
        target: /long
        read_only: true
        consistency: cached
        bind: {propagation: rprivate, create_host_path: false}
      - {type: volume, source: data, target: /data, volume: {nocopy: true}}
      - {type: volume, source: custom, target: /custom, volume: {labels: {c: d}}}
      - outer:/outer
      - former:/former
      - /anonymous
  temporary:
    <<: *idle
    user: "1000"
    tmpfs: ["/cache:mode=0770,uid=1000,gid=1000", /plain]
    volumes: [{type: tmpfs, target: /scratch, tmpfs: {size: 1m, mode: 01770}}]
  shared-memory: {<<: *idle, shm_size: 2m}
  payloads:
    <<: *idle
    secrets: [of-file, {source: of-variable, target: token, uid: "1", gid: "2", mode: 0400}]
    configs:
      - of-file
      - of-variable
      - {source: inline, target: /etc/inline, uid: "1", gid: "2", mode: 0440}
  folder: {<<: *idle, configs: [folder]}
  resolving:
    <<: *idle
    dns: [127.0.0.53]
    dns_search: [example.org]
    dns_opt: ["ndots:2"]
    extra_hosts: ["db=10.9.9.9", "host.docker.internal:host-gateway"]
    expose: [3000, 4000-4001/udp]
    links: ["plain:other"]
    external_links: [outsider]
    depends_on: {process: {condition: service_healthy, restart: true, required: true}}
  published:
    <<: *idle
    ports:
      - {name: web, target: 80, published: "6000", host_ip: 127.0.0.1, protocol: tcp, mode: ingress}
      - 6005-6015:81
      - 6001:53/udp
  networked:
    <<: *idle
    networks:
      fixed: {ipv4_address: 172.31.7.11, aliases: [alias], driver_opts: {a: b}}
      closed: {}
  local: {<<: *idle, networks: {outer: {ipv4_address: 172.31.9.9, aliases: [alias]}, former: {}}}
  scaled: {<<: *idle, scale: 2}
  rolling:
    image: busybox
    command: [sleep, "9999"]
    stop_signal: SIGKILL
    deploy:
      mode: replicated
      replicas: 1
      endpoint_mode: dnsrr
      labels: {a: b}
      restart_policy: {condition: on-failure, delay: 1s, max_attempts: 2, window: 1m}
      placement:
        constraints: [node.role==manager]
        preferences: [{spread: node.labels.zone}]
        max_replicas_per_node: 1
      update_config:
        {parallelism: 1, delay: 1ms, failure_action: pause, monitor: 1ms, max_failure_ratio: 0, order: stop-first}
      rollback_config:
        {parallelism: 1, delay: 1ms, failure_action: pause, monitor: 1ms, max_failure_ratio: 0, order: stop-first}
  ignoring:
    <<: *idle
    annotations: {a: b}
    attach: false
    cpu_count: 1
    cpu_percent: 50
    pull_refresh_after: 1h
    networks: {default: {priority: 5}}
    ports: [{target: 80, published: "6002", app_protocol: http}]
    volumes: [{type: bind, source: ./site, target: /site, bind: {selinux: z}}]
    develop:
      watch:
        - path: ./site
          action: sync+exec
          target: /site
          ignore: [a]
          include: [b]
          initial_sync: true
          exec: {command: "true", user: root, privileged: false, working_dir: /, environment: {A: b}}
networks:
  fixed:
    name: with-name
    driver: bridge
    driver_opts: {com.docker.network.driver.mtu: "1400", com.docker.network.bridge.name: br-fixed}
    attachable: true
    enable_ipv4: true
    enable_ipv6: false
    labels: {a: b}
    ipam:
      driver: default
      options: {}
      config:
        - {subnet: 172.31.7.0/24, ip_range: 172.31.7.128/25, gateway: 172.31.7.1, aux_addresses: {a: 172.31.7.5}}
  closed: {internal: true}
  outer: {external: true}
  former: {external: {name: outer-2}}
volumes:
  data: {}
  custom:
    name: with-name
    driver: local
    driver_opts: {type: tmpfs, device: tmpfs}
    labels: {a: b}
  outer: {external: true}
  former: {external: {name: outer-2}}
secrets:
  of-file: {file: service.env, name: with-name, labels: {a: b}}
  of-variable: {environment: TOKEN}
configs:
  of-file: {file: service.env, name: with-name, labels: {a: b}}
  of-variable: {environment: TOKEN}
  inline: {content: text}
  folder: {file: ./site}
