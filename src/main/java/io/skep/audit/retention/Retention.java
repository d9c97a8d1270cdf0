package io.skep.audit.retention;

import io.skep.command.Commands;
import io.skep.command.admission.FormatRules;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.SwarmJournal;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes old history on the leader, and works a fifth of the time at most. */
public final class Retention {
  private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
  private static final int REST = 4;

  private final LiveView view;
  private final BooleanSupplier ended;
  private final HistoryRetention history;
  private final RefusalRetention refusals;

  /** Whether what an earlier leader or an interrupted round has begun is done. */
  private volatile boolean finished;

  /**
   * Creates it for one term.
   *
   * @param ended whether the work must end. Writes under way are not awaited; the next leader
   *     finishes what was begun
   */
  public Retention(
      SwarmJournal journal,
      LiveView view,
      Commands commands,
      RetentionSettings settings,
      InstantSource clock,
      BooleanSupplier ended) {
    this.view = view;
    this.ended = ended;
    this.history =
        new HistoryRetention(journal, view, settings, commands::history, clock, this::rest);
    this.refusals = new RefusalRetention(journal, settings, clock, this::rest);
  }

  /** Removes all that is due; blocks. Returns what has interrupted it, if anything has. */
  public Optional<String> round() {
    if (FormatRules.keepsFirstFormat(view.current())) {
      return Optional.empty();
    }
    try {
      if (!finished) {
        history.finish();
        finished = true;
      }
      refusals.trim();
      while (history.advance()) {
        rest(System.nanoTime());
      }
      return Optional.empty();
    } catch (CancellationException | CompletionException | JournalUnavailableException e) {
      finished = false;
      LOG.debug("the retention was interrupted and will continue", e);
      return Optional.of("interrupted, and will continue: " + e.getMessage());
    }
  }

  private void rest(long begun) {
    long until = System.nanoTime() + REST * (System.nanoTime() - begun);
    do {
      if (ended.getAsBoolean()) {
        throw new CancellationException("this manager does not lead");
      }
      LockSupport.parkNanos(Math.min(until - System.nanoTime(), TimeUnit.SECONDS.toNanos(1)));
    } while (until - System.nanoTime() > 0);
  }
}
