package io.skep.audit.retention;

import io.skep.command.RefusalLimit;
import io.skep.command.admission.FormatRules;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.SwarmJournal;
import io.skep.leader.LeaderCommands;
import io.skep.state.LiveView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes old history while this manager is the leader, on a thread of its own that works a fifth
 * of the time at most.
 */
public final class Retention implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
  private static final Duration PERIOD = Duration.ofSeconds(10);
  private static final int REST = 4;

  private final SwarmJournal journal;
  private final LiveView view;
  private final LeaderCommands commands;
  private final RefusalLimit limit;
  private final InstantSource clock;
  private final HistoryRetention history;
  private final RefusalRetention refusals;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("skep-retention").unstarted(this::run);
  private volatile boolean closed;
  private long finishedTerm;

  private Retention(
      SwarmJournal journal,
      LiveView view,
      LeaderCommands commands,
      RefusalLimit limit,
      RetentionSettings settings,
      InstantSource clock) {
    this.journal = journal;
    this.view = view;
    this.commands = commands;
    this.limit = limit;
    this.clock = clock;
    this.history =
        new HistoryRetention(journal, view, settings, commands::history, clock, this::rest);
    this.refusals = new RefusalRetention(journal, settings, clock, this::rest);
  }

  /**
   * Starts the thread.
   *
   * @param limit is asked regularly to record what it has counted
   */
  public static Retention start(
      SwarmJournal journal,
      LiveView view,
      LeaderCommands commands,
      RefusalLimit limit,
      RetentionSettings settings,
      InstantSource clock) {
    Retention retention = new Retention(journal, view, commands, limit, settings, clock);
    retention.thread.start();
    return retention;
  }

  private void run() {
    while (!closed) {
      LockSupport.parkNanos(PERIOD.toNanos());
      if (commands.hasLeader()) {
        limit.recordRepeated(clock.instant());
        if (!FormatRules.keepsFirstFormat(view.current())) {
          lead();
        }
      }
    }
  }

  private void lead() {
    try {
      long term = journal.leadership().term();
      if (term != finishedTerm) {
        history.finish();
        finishedTerm = term;
      }
      refusals.trim();
      while (history.advance()) {
        rest(System.nanoTime());
      }
    } catch (CancellationException | CompletionException | JournalUnavailableException e) {
      finishedTerm = 0;
      LOG.debug("the retention was interrupted and will continue", e);
    }
  }

  /** Rests, and ends the work if this manager no longer leads. */
  private void rest(long begun) {
    long until = System.nanoTime() + REST * (System.nanoTime() - begun);
    do {
      if (closed || !commands.hasLeader()) {
        throw new CancellationException("this manager does not lead");
      }
      LockSupport.parkNanos(Math.min(until - System.nanoTime(), TimeUnit.SECONDS.toNanos(1)));
    } while (until - System.nanoTime() > 0);
  }

  /**
   * Ends the work, without waiting for writes under way: they end with the journal at the latest.
   * The next leader finishes what was begun.
   */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
