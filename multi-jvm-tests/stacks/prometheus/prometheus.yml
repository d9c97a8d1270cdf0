global:
  scrape_interval: 5s
scrape_configs:
  - job_name: tasks
    dockerswarm_sd_configs:
      - {host: "unix:///var/run/docker.sock", role: tasks, port: 9100, refresh_interval: 5s}
    relabel_configs:
      - source_labels: [__meta_dockerswarm_task_desired_state, __meta_dockerswarm_service_label_prometheus_job]
        regex: running;exporter
        action: keep
      - {source_labels: [__meta_dockerswarm_node_hostname], target_label: node}
  - job_name: managers
    dockerswarm_sd_configs:
      - {host: "unix:///var/run/docker.sock", role: nodes, port: 9090, refresh_interval: 30s}
    relabel_configs:
      - {source_labels: [__meta_dockerswarm_node_role], regex: manager, action: keep}
  - job_name: dns
    dns_sd_configs:
      - {names: [tasks.exporter], type: A, port: 9100, refresh_interval: 5s}
