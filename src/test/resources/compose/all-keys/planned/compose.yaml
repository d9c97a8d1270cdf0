# The keys that Skep accepts and that cannot run in the test. Both tools only read this file.
name: planned
x-skep-format: compose
services:
  # They need a registry, an SSH agent, another builder or another platform.
  built:
    image: built
    restart: always
    build:
      cache_from: [registry.invalid/cache]
      cache_to: [registry.invalid/cache]
      ssh: [default]
      entitlements: [network.host]
      privileged: true
      isolation: default
      platforms: [linux/arm64]
  # They need Windows.
  windows:
    image: busybox
    restart: always
    credential_spec: {config: stored, file: a.json, registry: a}
  # They need special hardware.
  hardware:
    image: busybox
    restart: always
    deploy:
      resources:
        reservations:
          generic_resources: [{discrete_resource_spec: {kind: gpu, value: 1}}]
          devices: [{driver: cdi, device_ids: [a.b/gpu=0], capabilities: [gpu]}]
  # Compose starts no service with objects of a swarm.
  swarm:
    image: busybox
    restart: always
    secrets: [stored, former, driven]
    configs: [stored, former, templated]
secrets:
  stored: {external: true}
  former: {external: {name: other}}
  driven: {file: compose.yaml, driver: vault, driver_opts: {a: b}, template_driver: golang}
configs:
  stored: {external: true}
  former: {external: {name: other}}
  templated: {file: compose.yaml, template_driver: golang}
