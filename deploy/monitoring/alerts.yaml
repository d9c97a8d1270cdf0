# Rules for a Prometheus that scrapes the --metrics-addr of all managers of one swarm.
groups:
  - name: skep
    rules:
      - alert: SkepNoLeader
        expr: sum(skep_leader) != 1 or absent(skep_leader)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The swarm has no leader and cannot be changed. Run skep doctor on a manager."
      - alert: SkepManagerUnreachable
        expr: max(skep_managers{reachability="unreachable"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A manager does not answer. See docker node ls."
      - alert: SkepNodeDown
        expr: max(skep_nodes{state="down"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are down. See docker node ls."
      - alert: SkepNodeCondition
        expr: max by (type) (skep_node_conditions{type=~"EngineUnavailable|Disk.*|AddressChanged|NetworkUnavailable|OverlayBlocked|DuplicateIdentity"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes have the condition {{ $labels.type }}. See skep health on a manager."
      - alert: SkepServiceLacksTasks
        expr: max by (service) (skep_service_tasks{state="desired"}) - max by (service) (skep_service_tasks{state="running"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tasks are missing. Run skep why {{ $labels.service }}."
      - alert: SkepServiceFailing
        expr: max by (service) (skep_service_health{state="failing"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.service }} is failing. Run skep health {{ $labels.service }}."
      - alert: SkepSlowWrites
        expr: histogram_quantile(0.99, sum by (le) (rate(skep_journal_write_duration_seconds_bucket[5m]))) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Writes are slow. Check the disks of the managers and the network between them."
      - alert: SkepLogFillsDisk
        expr: skep_log_disk_full_seconds < 14 * 86400
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The log will fill a manager's disk within two weeks. Run skep doctor there."
      - alert: SkepCertificateExpires
        expr: skep_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate expires within a week. Run skep doctor."
      - alert: SkepBackupOverdue
        expr: skep_node_conditions{type="BackupOverdue"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The backups of the swarm have stopped succeeding. Run skep health."
      - alert: SkepClockWrong
        expr: abs(skep_clock_ahead_seconds) > 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.node }} is wrong."
      - alert: SkepStateDiffersFromLog
        expr: skep_replay_difference > 0
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "The log gives another state than this manager has. Run skep health."
