package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;

/** The tables with their prepared statements, for one session. */
record Tables(
    LogTable log,
    TermTable terms,
    EntityTable entities,
    EntityRows entityRows,
    LossReports reports) {

  static Tables on(CqlSession session, String keyspace, long partitionSize) {
    return new Tables(
        new LogTable(session, keyspace),
        new TermTable(session, keyspace),
        new EntityTable(session, keyspace, partitionSize),
        new EntityRows(session, keyspace, partitionSize),
        new LossReports(session, keyspace));
  }
}
