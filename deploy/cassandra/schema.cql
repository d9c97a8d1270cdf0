-- The tables of a swarm in Cassandra 5. Run this once, as a role that may create keyspaces:
--   cqlsh -f schema.cql
-- Replace `skep` by the keyspace of your configuration, and adapt the datacenter and the replication
-- factor. Each swarm needs its own keyspace. With 3 replicas, one Cassandra node may be down.
-- `speculative_retry` and `additional_write_policy` limit the wait for a replica that is frozen.
CREATE KEYSPACE IF NOT EXISTS skep
  WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}
  AND durable_writes = true;

-- The terms of the leaders; `first_index` is where the log of a term begins. `open_term` is the latest
-- term. A new leader sets it with a lightweight transaction after it has won the election `raft_term`
-- of the Raft group `raft_group`. `key_check` is a known text, encrypted with the key of the swarm, so
-- that the managers of another swarm notice their mistake before they write.
CREATE TABLE IF NOT EXISTS skep.skep_terms (
  swarm text,
  term bigint,
  first_index bigint,
  node text,
  opened_at timestamp,
  open_term bigint STATIC,
  opener uuid STATIC,
  raft_group text STATIC,
  raft_term bigint STATIC,
  key_check blob STATIC,
  PRIMARY KEY (swarm, term)
) WITH CLUSTERING ORDER BY (term DESC)
  AND read_repair = 'BLOCKING'
  AND speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';

-- All events of the swarm in order, with 10,000 indexes in each partition. If an index has several
-- rows, the one with the term that the index belongs to is valid; the others were written by deposed
-- leaders. `atomic_left` is the number of following events that were written together with this one.
-- `payload` is encrypted. Partition -1 has reports of lost events, and -2 a test of the size of a write.
CREATE TABLE IF NOT EXISTS skep.skep_log (
  bucket bigint,
  log_index bigint,
  term bigint,
  atomic_left int,
  written_at timestamp,
  persistence_id text,
  sequence_nr bigint,
  writer text,
  adapter_manifest text,
  ser_id int,
  ser_manifest text,
  payload blob,
  PRIMARY KEY (bucket, log_index, term)
) WITH read_repair = 'BLOCKING'
  AND speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';

-- The tables of pekko-persistence-cassandra 1.1, as in its documentation.
CREATE TABLE IF NOT EXISTS skep.messages (
  persistence_id text,
  partition_nr bigint,
  sequence_nr bigint,
  timestamp timeuuid,
  timebucket text,
  writer_uuid text,
  ser_id int,
  ser_manifest text,
  event_manifest text,
  event blob,
  meta_ser_id int,
  meta_ser_manifest text,
  meta blob,
  tags set<text>,
  PRIMARY KEY ((persistence_id, partition_nr), sequence_nr, timestamp)
) WITH speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';

CREATE TABLE IF NOT EXISTS skep.metadata (
  persistence_id text PRIMARY KEY,
  deleted_to bigint,
  properties map<text, text>
) WITH speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';

CREATE TABLE IF NOT EXISTS skep.all_persistence_ids (
  persistence_id text PRIMARY KEY
) WITH speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';

CREATE TABLE IF NOT EXISTS skep.snapshots (
  persistence_id text,
  sequence_nr bigint,
  timestamp bigint,
  ser_id int,
  ser_manifest text,
  snapshot_data blob,
  snapshot blob,
  meta_ser_id int,
  meta_ser_manifest text,
  meta blob,
  PRIMARY KEY (persistence_id, sequence_nr)
) WITH CLUSTERING ORDER BY (sequence_nr DESC)
  AND speculative_retry = 'MIN(99p,50ms)' AND additional_write_policy = 'MIN(99p,50ms)';
