# Prometheus watches the host through an exporter in the host's network and among its processes.
services:
  prometheus:
    image: prometheus:latest
    container_name: prometheus
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes: ["./prometheus:/etc/prometheus:ro", "samples:/prometheus"]
    extra_hosts: ["host.docker.internal:host-gateway"]
    ports: ["9090:9090"]
    mem_limit: 512m
    restart: unless-stopped
  exporter:
    image: node-exporter:latest
    command: [--collector.disable-defaults, --collector.uname]
    network_mode: host
    pid: host
    restart: unless-stopped
volumes:
  samples: {}
