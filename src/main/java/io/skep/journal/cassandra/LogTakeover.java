package io.skep.journal.cassandra;

import io.skep.journal.TermOpened;
import io.skep.journal.WriteFencedException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the log in Cassandra after this manager has won an election: first fences off other
 * managers by claiming a higher term, then reads all events that they may have acknowledged, then
 * records where its own term starts.
 *
 * <p>This order guarantees that no acknowledged event is lost. Can be retried after any failure.
 */
final class LogTakeover {
  private static final Logger LOG = LoggerFactory.getLogger(LogTakeover.class);

  private final Tables tables;
  private final CommitTracker commits;
  private final LogGuard guard;
  private final PayloadEncryptor encryptor;
  private final UUID processId; // lets this process recognize its own terms
  private final String node; // this manager's name in the TermOpened event
  private final Keyspace keyspace;
  private long claimedTerm; // by the takeover in progress; 0 for none
  private @Nullable TermStart start;

  LogTakeover(
      Tables tables,
      CommitTracker commits,
      LogGuard guard,
      PayloadEncryptor encryptor,
      UUID processId,
      String node,
      Keyspace keyspace) {
    this.tables = tables;
    this.commits = commits;
    this.guard = guard;
    this.encryptor = encryptor;
    this.processId = processId;
    this.node = node;
    this.keyspace = keyspace;
  }

  /** A swarm's keyspace, which may be empty only while the swarm is being created. */
  record Keyspace(String name, boolean mayBeEmpty) {}

  /**
   * Where a term starts. An attempt to record it may take effect after its timeout, so all attempts
   * must name the same index.
   */
  private record TermStart(long term, long index, Instant time) {}

  /**
   * Takes over the log, and returns the new term: the Raft term of the election that this manager
   * has won, or a higher one if Cassandra already has a higher one.
   *
   * @param onCommitted gets the committed events in order
   * @throws WriteFencedException if another manager takes over at the same time, or has done so
   *     after a later election
   * @throws EventsLostException if the log has a hole, or is shorter than a manager has seen it
   * @throws AnotherSwarmException if the keyspace belongs to another swarm
   */
  long takeOver(Election elected, Instant now, Consumer<List<LogRow>> onCommitted) {
    long term = fence(elected);
    var termStart = start;
    if (termStart == null || termStart.term() != term) {
      for (var rows = commits.readAfterTakeover(tables);
          !rows.isEmpty();
          rows = commits.readAfterTakeover(tables)) {
        onCommitted.accept(rows);
      }
      guard.requireNoLaterEvents(tables); // Throws if Cassandra has lost events.
      termStart = new TermStart(term, commits.lastIndex() + 1, now);
      start = termStart;
    }
    if (commits.lastIndex() < termStart.index()) {
      recordTermStart(termStart);
      onCommitted.accept(writeTermOpened(term, termStart.time()));
    }
    claimedTerm = 0;
    LOG.info("term {} is open in Cassandra; the log ends with event {}", term, commits.lastIndex());
    return term;
  }

  private void recordTermStart(TermStart termStart) {
    if (!tables.terms().recordStart(termStart.term(), termStart.index(), node, termStart.time())) {
      throw new WriteFencedException(tables.terms().readOpenTermSerial().term());
    }
    commits.beginTerm(termStart.term());
  }

  private List<LogRow> writeTermOpened(long term, Instant now) {
    var opened =
        List.of(
            LogRow.termOpened(
                commits.lastIndex() + 1,
                new TermOpened(term, node),
                processId,
                now.toEpochMilli()));
    tables.log().write(opened);
    requireStillLeader(term);
    return commits.markCommitted(opened);
  }

  /** Throws {@link WriteFencedException} if another manager has taken over since. */
  void requireStillLeader(long term) {
    var current = tables.terms().readOpenTerm();
    if (!current.isHeldBy(term, processId)) {
      throw new WriteFencedException(current.term());
    }
  }

  /** Claims a term above the stored one, unless an earlier attempt did so, and returns it. */
  private long fence(Election elected) {
    var before = tables.terms().readOpenTermSerial();
    requireOwnSwarm(before);
    if (claimedTerm == 0 || !before.isHeldBy(claimedTerm, processId)) {
      if (elected.isBefore(before.election())) {
        throw new WriteFencedException(before.term());
      }
      long newTerm = Math.max(elected.term(), before.term() + 1);
      claimedTerm = newTerm;
      if (!tables.terms().claim(before, newTerm, processId, elected, encryptor.keyCheck().create())
          && !tables.terms().readOpenTermSerial().isHeldBy(newTerm, processId)) {
        throw new WriteFencedException(tables.terms().readOpenTermSerial().term());
      }
    }
    // The term is now stored on a quorum, so every later quorum read sees it.
    requireStillLeader(claimedTerm);
    return claimedTerm;
  }

  /** Throws {@link AnotherSwarmException} if the keyspace is not that of this swarm. */
  void requireOwnSwarm() {
    requireOwnSwarm(tables.terms().readOpenTerm());
  }

  private void requireOwnSwarm(TermTable.OpenTerm current) {
    // The key check is a known text, encrypted with the key of the swarm that wrote it.
    if (current.keyCheck().isPresent() && !encryptor.keyCheck().matches(current.keyCheck().get())) {
      throw AnotherSwarmException.wrongKey(keyspace.name());
    }
    if (current.term() == 0 && !keyspace.mayBeEmpty()) {
      throw AnotherSwarmException.emptyKeyspace(keyspace.name());
    }
  }
}
