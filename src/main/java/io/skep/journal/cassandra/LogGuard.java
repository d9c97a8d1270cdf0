package io.skep.journal.cassandra;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a manager from continuing a log from which Cassandra has lost events.
 *
 * <p>It compares Cassandra with the newest event that this manager has seen and with the loss
 * reports of other managers, and incrementally scans (scrubs) the whole log for gaps. A loss stays
 * in effect until the rows are restored. Used by the journal's thread.
 */
final class LogGuard {
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SCRUB_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SCRUB_EVENTS = 1_000;

  private final LogTail tail;
  private final LocalTail local;
  private final String node;
  private final AtomicReference<@Nullable Loss> known = new AtomicReference<>();
  private volatile boolean inDoubt = true;
  private long lastCheck;
  private long lastScrub = System.nanoTime() - SCRUB_NANOS;
  private long lastAtCheck = -1;
  private long scrubbed;

  /**
   * @param node this manager's name in its reports
   */
  LogGuard(LogTail tail, LocalTail local, String node) {
    this.tail = tail;
    this.local = local;
    this.node = node;
  }

  /** Records a loss that a read has found. May be called by any thread. */
  void noticed(Loss loss) {
    known.compareAndSet(null, loss);
    inDoubt = true;
  }

  /** The highest index that this manager has ever seen. May be called by any thread. */
  long seen() {
    return local.seen().index();
  }

  /** Forces a full check before the journal's next step, because Cassandra may have restarted. */
  void doubt() {
    inDoubt = true;
  }

  /** Checks the log if a check is due; throws {@link EventsLostException} if rows are missing. */
  void check(Tables tables) {
    if (!inDoubt && known.get() == null && System.nanoTime() - lastCheck < CHECK_NANOS) {
      return;
    }
    var check = new LogCheck(tables);
    var before = known.get();
    // Prefer to report a missing end of the log over the part of it that a read encountered.
    var loss =
        Optional.ofNullable(before)
            .flatMap(part -> check.before(local.seen()).or(() -> check.left(part)))
            .or(() -> search(tables, check));
    known.compareAndSet(before, loss.orElse(null));
    if (loss.isPresent()) {
      throw reported(tables, loss.get());
    }
    requireNoReport(tables, check);
    inDoubt = false;
    lastCheck = System.nanoTime();
    local.tidy();
  }

  /**
   * Checks that the log really ends where this manager is about to begin its term.
   *
   * @throws EventsLostException if there are later events, or a manager has seen later ones
   */
  void requireEnd(Tables tables) {
    var check = new LogCheck(tables);
    var seen = local.seen();
    var loss = check.holeAfter(tail.last()).or(() -> check.before(seen));
    if (loss.isEmpty() && tail.last() < seen.index()) {
      loss = Optional.of(Loss.upTo(tail.last() + 1, seen));
    }
    if (loss.isPresent()) {
      noticed(loss.get());
      throw reported(tables, loss.get());
    }
    requireNoReport(tables, check);
  }

  private Optional<Loss> search(Tables tables, LogCheck check) {
    var seen = local.seen();
    boolean isThere =
        !inDoubt && tail.counts(seen.term(), seen.index()) && Replies.await(tables.log().has(seen));
    var loss = isThere ? Optional.<Loss>empty() : check.before(seen);
    boolean stands = lastAtCheck == tail.last();
    lastAtCheck = tail.last();
    if (loss.isPresent() || (!inDoubt && System.nanoTime() - lastScrub < SCRUB_NANOS)) {
      return loss;
    }
    lastScrub = System.nanoTime();
    // If reading has made no progress since the last check, it may be stuck at a gap.
    return stands ? scrub(check).or(() -> check.holeAfter(tail.last())) : scrub(check);
  }

  /** Checks the next range of already read events for gaps, wrapping around at the end. */
  private Optional<Loss> scrub(LogCheck check) {
    long to = Math.min(tail.last(), scrubbed + SCRUB_EVENTS);
    var hole = check.holeIn(scrubbed + 1, to);
    if (hole.isEmpty()) {
      scrubbed = to == tail.last() ? 0 : to;
    }
    return hole;
  }

  private EventsLostException reported(Tables tables, Loss loss) {
    var report = new LossReports.Report(loss, node);
    if (tables.reports().all().stream().noneMatch(other -> other.loss().equals(loss))) {
      tables.reports().add(report);
    }
    return EventsLostException.confirmed(loss, "");
  }

  private void requireNoReport(Tables tables, LogCheck check) {
    for (var report : tables.reports().all()) {
      var left = check.left(report.loss());
      if (left.isPresent()) {
        throw EventsLostException.confirmed(
            left.get(), report.witness().equals(node) ? "" : report.witness());
      }
      tables.reports().remove(report);
    }
  }
}
