package io.skep.journal.cassandra;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a manager from continuing an event log from which Cassandra has lost events.
 *
 * <p>It compares Cassandra with the newest event in this manager's copy of the log's tail and with
 * the loss reports of other managers, and incrementally scans (scrubs) the whole log for gaps. A
 * loss stays in effect until the rows are restored. Used by the journal's thread.
 */
final class LogGuard {
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SCRUB_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SCRUB_EVENTS = 1_000;

  private final CommitTracker commits;
  private final LocalTail localTail;
  private final String managerName;
  private final AtomicReference<@Nullable LostRows> knownLoss = new AtomicReference<>();
  private volatile boolean needsFullCheck = true;
  private long lastCheck;
  private long lastScrub = System.nanoTime() - SCRUB_INTERVAL_NANOS;
  private long indexAtLastCheck = -1;
  private long scrubbedUpTo;

  LogGuard(CommitTracker commits, LocalTail localTail, String managerName) {
    this.commits = commits;
    this.localTail = localTail;
    this.managerName = managerName;
  }

  /** Records a loss that a read has found. May be called by any thread. */
  void recordLoss(LostRows loss) {
    knownLoss.compareAndSet(null, loss);
    needsFullCheck = true;
  }

  /** The highest index that this manager has ever seen. May be called by any thread. */
  long highestSeenIndex() {
    return localTail.lastSeen().index();
  }

  /** Forces a full check before the journal's next step, because Cassandra may have restarted. */
  void requestFullCheck() {
    needsFullCheck = true;
  }

  /** Checks the log if a check is due; throws {@link EventsLostException} if rows are missing. */
  void check(Tables tables) {
    if (!needsFullCheck
        && knownLoss.get() == null
        && System.nanoTime() - lastCheck < CHECK_INTERVAL_NANOS) {
      return;
    }
    var check = new LogCheck(tables);
    var previousLoss = knownLoss.get();
    // Prefer to report the whole lost end of the log, not just the part that a read has missed.
    var loss =
        Optional.ofNullable(previousLoss)
            .flatMap(
                part -> check.lossUpTo(localTail.lastSeen()).or(() -> check.remainingLoss(part)))
            .or(() -> findLoss(tables, check));
    knownLoss.compareAndSet(previousLoss, loss.orElse(null));
    if (loss.isPresent()) {
      throw reportLoss(tables, loss.get());
    }
    requireNoLossReport(tables, check);
    needsFullCheck = false;
    lastCheck = System.nanoTime();
    localTail.syncAndTrim();
  }

  /** At the start of a leader's term, throws if any manager has seen, or written, later events. */
  void requireNoLaterEvents(Tables tables) {
    var check = new LogCheck(tables);
    var lastSeen = localTail.lastSeen();
    var loss = check.gapAfter(commits.lastIndex()).or(() -> check.lossUpTo(lastSeen));
    if (loss.isEmpty() && commits.lastIndex() < lastSeen.index()) {
      loss = Optional.of(LostRows.upTo(commits.lastIndex() + 1, lastSeen));
    }
    if (loss.isPresent()) {
      recordLoss(loss.get());
      throw reportLoss(tables, loss.get());
    }
    requireNoLossReport(tables, check);
  }

  private Optional<LostRows> findLoss(Tables tables, LogCheck check) {
    var lastSeen = localTail.lastSeen();
    boolean lastSeenExists =
        !needsFullCheck
            && commits.isCommitted(lastSeen.term(), lastSeen.index())
            && Replies.await(tables.log().existsAsync(lastSeen));
    var loss = lastSeenExists ? Optional.<LostRows>empty() : check.lossUpTo(lastSeen);
    boolean isStalled = indexAtLastCheck == commits.lastIndex();
    indexAtLastCheck = commits.lastIndex();
    if (loss.isPresent()
        || (!needsFullCheck && System.nanoTime() - lastScrub < SCRUB_INTERVAL_NANOS)) {
      return loss;
    }
    lastScrub = System.nanoTime();
    // If reading has made no progress since the last check, it may be stuck at a gap.
    return isStalled ? scrub(check).or(() -> check.gapAfter(commits.lastIndex())) : scrub(check);
  }

  /** Checks the next range of already read events for gaps, wrapping around at the end. */
  private Optional<LostRows> scrub(LogCheck check) {
    long to = Math.min(commits.lastIndex(), scrubbedUpTo + SCRUB_EVENTS);
    var gap = check.gapIn(scrubbedUpTo + 1, to);
    if (gap.isEmpty()) {
      scrubbedUpTo = to == commits.lastIndex() ? 0 : to;
    }
    return gap;
  }

  private EventsLostException reportLoss(Tables tables, LostRows loss) {
    var report = new LossReports.Report(loss, managerName);
    if (tables.lossReports().all().stream().noneMatch(other -> other.loss().equals(loss))) {
      tables.lossReports().add(report);
    }
    return EventsLostException.confirmed(loss, "");
  }

  private void requireNoLossReport(Tables tables, LogCheck check) {
    for (var report : tables.lossReports().all()) {
      var remaining = check.remainingLoss(report.loss());
      if (remaining.isPresent()) {
        throw EventsLostException.confirmed(
            remaining.get(), report.reporter().equals(managerName) ? "" : report.reporter());
      }
      tables.lossReports().remove(report);
    }
  }
}
