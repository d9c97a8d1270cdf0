package io.skep.journal.cassandra;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Commits batches of events on the leader. First writes to the per-entity table, so that every
 * event in the log can be recovered, while checking that the log still has its last event. Then
 * writes to the log, checks that this manager is still the leader, and acknowledges the batch.
 */
final class Committer {
  private final Tables tables;
  private final CommitTracker commits;
  private final LogTakeover takeover;
  private final SizeCheck sizeCheck;

  Committer(Tables tables, CommitTracker commits, LogTakeover takeover) {
    this.commits = commits;
    this.tables = tables;
    this.takeover = takeover;
    this.sizeCheck = new SizeCheck(tables.log());
  }

  /**
   * Commits the batch. Can be retried with the same batch after any failure. All steps are then
   * repeated, because a restarted Cassandra may have lost what it had acknowledged.
   *
   * @param backToBack whether the previous commit has just finished. Cassandra cannot have
   *     restarted since, so the check for the last event is skipped
   * @throws WriteFencedException if another manager has taken over; that manager decides whether
   *     the batch is part of the log
   * @throws io.skep.journal.WriteTooLargeException if the batch, which is then a single write,
   *     cannot be stored; no row of it was written
   * @throws com.datastax.oss.driver.api.core.DriverException if Cassandra does not respond
   */
  void commit(Batch batch, long term, boolean backToBack, Consumer<List<LogRow>> onCommitted) {
    sizeCheck.requireFits(batch.rows());
    var previous = commits.lastPosition();
    var previousExists =
        backToBack ? CompletableFuture.completedFuture(true) : tables.log().existsAsync(previous);
    tables.entityWriter().write(batch.rows()); // runs while the check is pending
    if (!Replies.await(previousExists)) {
      throw new EventsLostException(LostRows.upTo(previous.index(), previous));
    }
    tables.log().write(batch.rows());
    takeover.requireStillLeader(term);
    onCommitted.accept(batch.rows());
    batch.complete();
  }
}
