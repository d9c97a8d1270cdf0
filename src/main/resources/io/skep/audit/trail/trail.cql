-- The audit trail of a swarm in Cassandra 5, to be queried with CQL: `skep.trail` in the settings.
-- Run this once, as a role that may create keyspaces:
--   cqlsh -f trail.cql
-- Replace `skep_trail` by the keyspace of your configuration, and adapt the datacenter and the
-- replication factor. Each swarm needs its own keyspace. docs/cassandra.md has examples of queries.
CREATE KEYSPACE IF NOT EXISTS skep_trail
  WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
  AND durable_writes = true;

-- Each event of the swarm has one row. `log_index` is its place in the log, and `part` is that number
-- divided by 5,000, which limits the size of a partition. `kind` and `id` name the object that changed,
-- and `name` is what the object was called then. `principal` is who caused the event, and `request` the
-- id of the request from which it followed, directly or through other events. `type` is the name of the
-- event, which never changes. `summary` says in words what happened, and `event` has everything as
-- JSON. `day` and `month`, such as '2026-12', are those of the time in UTC.
CREATE TABLE IF NOT EXISTS skep_trail.audit_log (
  part bigint,
  log_index bigint,
  time timestamp,
  day date,
  month text,
  kind text,
  id text,
  name text,
  principal text,
  request text,
  type text,
  summary text,
  event text,
  PRIMARY KEY (part, log_index)
);

CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (day) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (month) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (id) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (name) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (principal) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (request) USING 'sai';
CREATE INDEX IF NOT EXISTS ON skep_trail.audit_log (type) USING 'sai';

-- The last event that is in `audit_log`, and when it was written to the log. The next leader continues
-- after it.
CREATE TABLE IF NOT EXISTS skep_trail.audit_log_progress (
  trail text PRIMARY KEY,
  log_index bigint,
  written_at timestamp
);

-- The remaining tables are not needed with `skep.trail.wide-tables = off`. The first three have the
-- same rows as `audit_log`, in partitions whose size has no limit.
CREATE TABLE IF NOT EXISTS skep_trail.audit_by_object (
  kind text,
  id text,
  log_index bigint,
  time timestamp,
  name text,
  principal text,
  request text,
  type text,
  summary text,
  event text,
  PRIMARY KEY ((kind, id), log_index)
);

CREATE TABLE IF NOT EXISTS skep_trail.audit_by_principal (
  principal text,
  month text,
  log_index bigint,
  time timestamp,
  kind text,
  id text,
  name text,
  request text,
  type text,
  summary text,
  event text,
  PRIMARY KEY ((principal, month), log_index)
);

CREATE TABLE IF NOT EXISTS skep_trail.audit_by_day (
  day date,
  log_index bigint,
  time timestamp,
  kind text,
  id text,
  name text,
  principal text,
  request text,
  type text,
  summary text,
  event text,
  PRIMARY KEY (day, log_index)
);

-- The last event that is in these three tables.
CREATE TABLE IF NOT EXISTS skep_trail.audit_progress (
  trail text PRIMARY KEY,
  log_index bigint,
  written_at timestamp
);
