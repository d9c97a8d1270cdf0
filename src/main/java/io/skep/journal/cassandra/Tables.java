package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.CqlSession;

/** The journal's Cassandra tables with their prepared statements, for one session. */
record Tables(
    LogTable log,
    TermTable terms,
    EntityTable entities,
    EntityRowWriter entityWriter,
    LossReports lossReports) {

  static Tables prepare(CqlSession session, String keyspace, long partitionSize) {
    var largeRows = new LargeRows(session, keyspace); // size hints for paging
    return new Tables(
        new LogTable(session, keyspace, largeRows),
        new TermTable(session, keyspace),
        new EntityTable(session, keyspace, partitionSize, largeRows),
        new EntityRowWriter(session, keyspace, partitionSize),
        new LossReports(session, keyspace));
  }
}
