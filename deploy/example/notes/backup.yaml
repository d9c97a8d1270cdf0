services:
  backup:
    build: {context: ../backup, args: {BASE: "postgres:15"}}
    volumes: ["db:/data:ro"]
    environment:
      RESTIC_REPOSITORY: ${BACKUP_REPOSITORY:?}
      BACKUP_NAME: notes-db
      PGHOST: db
      PGUSER: notes
      PGPASSWORD_SECRET: db-password
    secrets: [db-password, backup-password, backup-ssh-key, backup-known-hosts]
    depends_on:
      db: {condition: service_healthy}
    deploy:
      mode: replicated-job
      restart_policy: {condition: on-failure, delay: 10s, max_attempts: 2}
      labels:
        io.skep.cron: "30 2 * * *"
        io.skep.backup: "true"
        io.skep.backup.restore: volume-backup restore
secrets:
  backup-password: {file: ./backup-password}
  backup-ssh-key: {file: ./backup-ssh-key}
  backup-known-hosts: {file: ./backup-known-hosts}
