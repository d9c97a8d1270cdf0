package io.skep.audit.replay;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.ViewDiff;
import io.skep.journal.EventLog;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewCheckpoints;
import io.skep.state.checkpoint.ViewDigest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks in the background that replaying the event log reproduces this manager's view (its
 * in-memory swarm state). After a checkpoint is written, replays the events since the previous
 * checkpoint and compares the result with the view. Then compares the view with the leader's.
 *
 * <p>Uses at most a fifth of one core while it runs, and a hundredth over time, so busy swarms skip
 * some checkpoints. Thread-safe.
 */
public final class ReplayCheck implements ViewCheckpoints.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayCheck.class);
  private static final int PAGE_SIZE = 500;

  /** The pause after a page of events, as a multiple of the time that the page took. */
  private static final int PAGE_PAUSE_FACTOR = 4;

  /** The pause after a check, as a multiple of its duration. */
  private static final int CHECK_PAUSE_FACTOR = 20;

  private static final int MAX_CHANGES_SHOWN = 5;

  private final EventHistory history;
  private final ViewCheckpoints checkpoints;
  private final LongFunction<Optional<ViewDigest>> leaderDigests;
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("skep-replay").factory());
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile long notBefore = System.nanoTime();
  private volatile Status status = new Status(0, 0, 0, Duration.ZERO, Optional.empty());

  /**
   * The results since this manager started. {@code compared} counts the checks that included a
   * comparison with the leader, {@code busyTime} excludes pauses, and {@code difference} describes
   * the first difference found, if any.
   */
  public record Status(
      long checks,
      long compared,
      long replayedEvents,
      Duration busyTime,
      Optional<String> difference) {}

  /**
   * {@code leaderDigests} returns the digest of the leader's view at an event index; empty if this
   * manager leads, or if the leader does not respond. It may block.
   */
  public ReplayCheck(
      EventLog log, ViewCheckpoints checkpoints, LongFunction<Optional<ViewDigest>> leaderDigests) {
    this.history = new EventHistory(log);
    this.checkpoints = checkpoints;
    this.leaderDigests = leaderDigests;
  }

  public Status status() {
    return status;
  }

  @Override
  public void onCheckpoint(long previousIndex, SwarmView view) {
    if (System.nanoTime() - notBefore >= 0
        && !worker.isShutdown()
        && running.compareAndSet(false, true)) {
      worker.execute(() -> run(previousIndex, view));
    }
  }

  private void run(long previousIndex, SwarmView view) {
    long startNanos = System.nanoTime();
    try {
      check(previousIndex, view);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.warn("the state after event {} could not be checked", view.index(), e);
    } finally {
      notBefore = System.nanoTime() + CHECK_PAUSE_FACTOR * (System.nanoTime() - startNanos);
      running.set(false);
    }
  }

  private void check(long previousIndex, SwarmView view) throws InterruptedException {
    SwarmView replayed = previousIndex == 0 ? SwarmView.empty() : checkpoints.read(previousIndex);
    if (replayed.index() != previousIndex) {
      return; // The previous checkpoint has been deleted.
    }
    long busyNanos = 0;
    while (replayed.index() < view.index()) {
      long startNanos = System.nanoTime();
      List<LoggedEvent> page =
          history.eventsAfter(replayed.index(), PAGE_SIZE).stream()
              .filter(event -> event.index() <= view.index())
              .toList();
      if (page.isEmpty()) {
        return; // The events have been removed.
      }
      replayed = replayed.applyAll(page);
      long spent = System.nanoTime() - startNanos;
      busyNanos += spent;
      Thread.sleep(Duration.ofNanos(spent * PAGE_PAUSE_FACTOR));
    }
    if (replayed.horizon().isAhead()) {
      return; // The replay is incomplete, as history retention has removed some events.
    }
    boolean same = replayed.equals(view);
    Optional<ViewDigest> leaderDigest = same ? leaderDigests.apply(view.index()) : Optional.empty();
    Optional<String> difference =
        same
            ? leaderDigest.flatMap(digest -> compareWithLeader(view, digest))
            : Optional.of(handleMismatch(previousIndex, replayed, view));
    difference.ifPresent(LOG::error);
    Status last = status;
    status =
        new Status(
            last.checks() + 1,
            last.compared() + (leaderDigest.isPresent() ? 1 : 0),
            last.replayedEvents() + view.index() - previousIndex,
            last.busyTime().plusNanos(busyNanos),
            last.difference().or(() -> difference));
  }

  /** Deletes the checkpoints that contain the mismatch, and returns its description. */
  private String handleMismatch(long previousIndex, SwarmView replayed, SwarmView view) {
    checkpoints.discardAfter(previousIndex);
    String parts = differingParts(ViewDigest.of(replayed), ViewDigest.of(view));
    String changes =
        ViewDiff.of(replayed, view).stream()
            .limit(MAX_CHANGES_SHOWN)
            .map(change -> "; " + change.kind() + " " + change.name() + ": " + change.summary())
            .collect(Collectors.joining());
    return """
    Events %d to %d give another state than this manager has (%s%s): restart its daemon, and \
    report this.\
    """
        .formatted(previousIndex + 1, view.index(), parts, changes);
  }

  private static Optional<String> compareWithLeader(SwarmView view, ViewDigest leaderDigest) {
    String parts = differingParts(ViewDigest.of(view), leaderDigest);
    return parts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            """
            This manager's state after event %d differs from that of the leader (%s): compare \
            the answers of "skep at %d" on both, and report this.\
            """
                .formatted(view.index(), parts, view.index()));
  }

  private static String differingParts(ViewDigest one, ViewDigest other) {
    return String.join(", ", one.differences(other));
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
