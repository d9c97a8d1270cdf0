# Runs a single Cassandra 5 node on loopback, without passwords, to try the Cassandra journal:
#   docker compose -f deploy/cassandra/compose.yaml up -d --wait
#   skep daemon --config try.conf ...
# with these lines in try.conf:
#     skep.journal = cassandra
#     skep.cassandra { create-schema = on, replication-factor = 1, require-sync = on }
# In production, use at least three nodes, authentication and TLS (see docs/cassandra.md).
services:
  cassandra:
    image: cassandra:5.0
    restart: unless-stopped
    # By default, Cassandra acknowledges a write up to 10 s before it is on disk. The image has no
    # variable for this setting.
    entrypoint:
      - sh
      - -ec
      - |
        sed -i -e '/^commitlog_sync_period/d' -e 's/^commitlog_sync:.*/commitlog_sync: batch/' /etc/cassandra/cassandra.yaml
        exec docker-entrypoint.sh cassandra -f
    environment:
      CASSANDRA_CLUSTER_NAME: skep
      CASSANDRA_DC: datacenter1
      CASSANDRA_ENDPOINT_SNITCH: GossipingPropertyFileSnitch
      MAX_HEAP_SIZE: 512M
      HEAP_NEWSIZE: 128M
    ports:
      - "127.0.0.1:9042:9042"
    volumes:
      - cassandra:/var/lib/cassandra
    healthcheck:
      test: ["CMD", "cqlsh", "-e", "SELECT release_version FROM system.local"]
      interval: 5s
      timeout: 10s
      retries: 30

volumes:
  cassandra:
