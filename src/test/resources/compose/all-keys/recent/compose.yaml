# The keys that need Docker Engine 28, or its BuildKit.
name: recent
x-skep-format: compose
x-idle: &idle {image: busybox, command: [sleep, "9999"], stop_signal: SIGKILL, restart: always}
services:
  built:
    <<: *idle
    image: built
    build:
      context: image
      dockerfile: Dockerfile
      args: [RELEASE]
      target: final
      labels: {built: here}
      network: none
      no_cache: false
      no_cache_filter: [unused]
      pull: false
      additional_contexts: {site: ./site}
      shm_size: 2m
      extra_hosts: ["db=10.9.9.9"]
      tags: ["built:also"]
      ulimits: {nofile: {soft: 512, hard: 1024}}
      secrets: [{source: of-build, target: key, uid: "0", gid: "0", mode: 0400}]
      provenance: false
      sbom: false
  inline:
    <<: *idle
    image: inline
    build: {dockerfile_inline: FROM busybox}
  mounting:
    <<: *idle
    depends_on: [built]
    healthcheck: {test: "true", start_period: 1m, start_interval: 1s}
    volumes:
      - {type: image, source: built, target: /image, image: {subpath: content}}
      - {type: bind, source: ./site, target: /site, read_only: true, bind: {recursive: disabled}}
      - {type: volume, source: site, target: /sub, volume: {subpath: sub}}
  # Engine 20.10 cannot start it where the host lacks a capability, as in a sandbox.
  unconfined: {<<: *idle, privileged: true}
  dual:
    <<: *idle
    networks: {dual: {ipv4_address: 172.31.8.10, ipv6_address: "fd00:8::a"}}
networks:
  dual: {enable_ipv6: true, ipam: {config: [{subnet: 172.31.8.0/24}, {subnet: "fd00:8::/64"}]}}
volumes:
  site: {driver_opts: {type: none, o: bind, device: "${PWD}/site"}}
secrets:
  of-build: {file: site/sub/page}
