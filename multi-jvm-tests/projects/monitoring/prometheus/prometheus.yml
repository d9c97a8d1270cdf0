global: {scrape_interval: 3s}
scrape_configs:
  - job_name: host
    static_configs: [{targets: ["host.docker.internal:9100"]}]
