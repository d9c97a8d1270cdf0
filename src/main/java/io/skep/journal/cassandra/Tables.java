package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;

/** The journal's Cassandra tables with their prepared statements, for one session. */
record Tables(
    LogTable log,
    TermTable terms,
    EntityTable entities,
    EntityRows entityRows,
    LossReports reports) {

  static Tables on(CqlSession session, String keyspace, long partitionSize) {
    var large = new LargeRows(session, keyspace);
    return new Tables(
        new LogTable(session, keyspace, large),
        new TermTable(session, keyspace),
        new EntityTable(session, keyspace, partitionSize, large),
        new EntityRows(session, keyspace, partitionSize),
        new LossReports(session, keyspace));
  }
}
