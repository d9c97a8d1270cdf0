package io.skep.journal.cassandra;

import java.util.List;
import java.util.function.Consumer;

/**
 * Commits batches on the leader, in this order: write to the entities' table, so that every event
 * in the log can be recovered; write to the log; check that this manager is still the leader. Only
 * then is the batch acknowledged.
 */
final class Committer {
  private final Tables tables;
  private final LogTakeover leadership;

  Committer(Tables tables, LogTakeover leadership) {
    this.tables = tables;
    this.leadership = leadership;
  }

  /**
   * Commits the batch. Can be called again with the same batch after any failure. All steps are
   * then repeated, since a Cassandra that has restarted may have lost what it had acknowledged.
   *
   * @throws WriteFencedException if another manager has taken over; that manager decides whether
   *     the batch is part of the log
   * @throws com.datastax.oss.driver.api.core.DriverException if Cassandra does not respond
   */
  void commit(Batch batch, long term, Consumer<List<LogRow>> committed) {
    tables.entityRows().write(batch.rows());
    tables.log().write(batch.rows());
    leadership.requireOpen(term);
    committed.accept(batch.rows());
    batch.done();
  }
}
