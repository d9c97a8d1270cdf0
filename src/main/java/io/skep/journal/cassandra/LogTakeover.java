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
  private final LogTail tail;
  private final LogGuard guard;
  private final Sealing sealing;
  private final UUID process;
  private final String node;
  private final Home home;
  private long taken;
  private @Nullable Start start;

  /**
   * @param process identifies this process, so that it recognizes its own terms
   * @param node this manager's name in {@link TermOpened}
   */
  LogTakeover(
      Tables tables,
      LogTail tail,
      LogGuard guard,
      Sealing sealing,
      UUID process,
      String node,
      Home home) {
    this.tables = tables;
    this.tail = tail;
    this.guard = guard;
    this.sealing = sealing;
    this.process = process;
    this.node = node;
    this.home = home;
  }

  /** A swarm's keyspace, which may be empty only while the swarm is being created. */
  record Home(String keyspace, boolean mayBeEmpty) {}

  /**
   * Where a term starts. An attempt to record it may take effect after its timeout, so all attempts
   * must name the same index.
   */
  private record Start(long term, long index, Instant time) {}

  /**
   * Takes over the log.
   *
   * @param elected the election that this manager has won. Its Raft term is used, or a higher one
   *     if Cassandra already has a higher one
   * @param committed gets the committed events in order
   * @return the new term
   * @throws WriteFencedException if another manager takes over at the same time, or has done so
   *     after a later election
   * @throws EventsLostException if the log has a hole, or is shorter than a manager has seen it
   * @throws AnotherSwarmException if the keyspace belongs to another swarm
   */
  long open(Election elected, Instant now, Consumer<List<LogRow>> committed) {
    long term = fence(elected);
    var begun = start;
    if (begun == null || begun.term() != term) {
      for (var rows = tail.takeOver(tables); !rows.isEmpty(); rows = tail.takeOver(tables)) {
        committed.accept(rows);
      }
      guard.requireEnd(tables);
      begun = new Start(term, tail.last() + 1, now);
      start = begun;
    }
    if (tail.last() < begun.index()) {
      begin(begun);
      committed.accept(announce(term, begun.time()));
    }
    taken = 0;
    LOG.info("term {} is open in Cassandra; the log ends with event {}", term, tail.last());
    return term;
  }

  private void begin(Start begun) {
    if (!tables.terms().record(begun.term(), begun.index(), node, begun.time())) {
      throw new WriteFencedException(tables.terms().agreed().term());
    }
    tail.begin(begun.term());
  }

  private List<LogRow> announce(long term, Instant now) {
    var opened =
        List.of(
            LogRow.termOpened(
                tail.last() + 1, new TermOpened(term, node), process, now.toEpochMilli()));
    tables.log().write(opened);
    requireOpen(term);
    return tail.advance(opened);
  }

  /** Throws {@link WriteFencedException} if another manager has taken over since. */
  void requireOpen(long term) {
    var open = tables.terms().open();
    if (!open.isOf(term, process)) {
      throw new WriteFencedException(open.term());
    }
  }

  private long fence(Election elected) {
    var before = tables.terms().agreed();
    requireOwnSwarm(before);
    if (taken == 0 || !before.isOf(taken, process)) {
      if (elected.isBefore(before.election())) {
        throw new WriteFencedException(before.term());
      }
      long wanted = Math.max(elected.term(), before.term() + 1);
      taken = wanted;
      if (!tables.terms().take(before, wanted, process, elected, sealing.keyCheck().create())
          && !tables.terms().agreed().isOf(wanted, process)) {
        throw new WriteFencedException(tables.terms().agreed().term());
      }
    }
    // The term is now stored on a quorum, so every later quorum read sees it.
    requireOpen(taken);
    return taken;
  }

  /**
   * Throws {@link AnotherSwarmException} if the keyspace does not belong to this manager's swarm.
   */
  void requireOwnSwarm() {
    requireOwnSwarm(tables.terms().open());
  }

  private void requireOwnSwarm(TermTable.Open open) {
    if (open.keyCheck().isPresent() && !sealing.keyCheck().isOfThisKey(open.keyCheck().get())) {
      throw AnotherSwarmException.taken(home.keyspace());
    }
    if (open.term() == 0 && !home.mayBeEmpty()) {
      throw AnotherSwarmException.empty(home.keyspace());
    }
  }
}
