# Prometheus finds an exporter on each node, through the Docker socket and by DNS.
version: "3.9"
services:
  prometheus:
    image: prom/prometheus:latest
    user: root
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: [{target: 9090, published: 9090, mode: host}]
    volumes: ["data:/prometheus", "/var/run/docker.sock:/var/run/docker.sock:ro"]
    configs: [{source: settings, target: /etc/prometheus/prometheus.yml}]
    deploy:
      placement: {constraints: [node.role == manager]}
  exporter:
    image: prom/node-exporter:latest
    hostname: "{{.Node.Hostname}}"
    command: [--path.procfs=/host/proc, --collector.disable-defaults, --collector.uname, --collector.loadavg]
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes: ["/proc:/host/proc:ro"]
    deploy:
      mode: global
      labels: {prometheus-job: exporter}
      resources: {limits: {memory: 128M}}
volumes:
  data:
configs:
  settings: {file: prometheus.yml}
