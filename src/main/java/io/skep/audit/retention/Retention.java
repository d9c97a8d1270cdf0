package io.skep.audit.retention;

import io.skep.audit.archive.Archive;
import io.skep.audit.archive.ArchiveWriter;
import io.skep.audit.archive.Piece;
import io.skep.audit.eventtree.TreeUnavailableException;
import io.skep.command.Commands;
import io.skep.command.admission.StorageFormatRules;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.SwarmJournal;
import io.skep.model.Feature;
import io.skep.state.LiveView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Archives or removes old events on the leader, working at most a fifth of the time. */
public final class Retention {
  private static final Logger LOG = LoggerFactory.getLogger(Retention.class);
  private static final int PAUSE_FACTOR = 4;
  private static final String BLOCKED_PREFIX = "no history is archived or removed: ";

  /** How often an archive without gaps is listed, because object stores charge for listings. */
  private static final Duration LISTING_INTERVAL = Duration.ofMinutes(5);

  private final LiveView view; // the swarm's state; its horizon is where full history starts
  private final BooleanSupplier cancelled;
  private final HistoryRetention history;
  private final HistoryArchiver archiver;
  private final RefusalRetention refusals; // removes the records of refused commands
  private final RetentionSettings settings;
  private final boolean canArchive;

  /** Whether the removal that a previous leader or an interrupted round began has been finished. */
  private volatile boolean caughtUp;

  private volatile Optional<String> lastLoggedProblem = Optional.empty();
  private volatile long nextListingNanos = System.nanoTime();

  /**
   * Serves one term of leadership. Once {@code cancelled} is true, the work stops without awaiting
   * pending writes, because the next leader finishes them.
   */
  public Retention(
      SwarmJournal journal,
      LiveView view,
      Commands commands,
      RetentionSettings settings,
      HistoryArchiver.LocalContext local,
      InstantSource clock,
      BooleanSupplier cancelled) {
    this.view = view;
    this.cancelled = cancelled;
    this.history =
        new HistoryRetention(
            journal, view, settings, commands::recordRetention, clock, this::pause);
    this.archiver =
        new HistoryArchiver(
            journal, view, settings, local, commands::recordRetention, clock, this::pause);
    this.settings = settings;
    this.canArchive = journal.canArchive();
    this.refusals = new RefusalRetention(journal, settings, clock, this::pause);
  }

  /** Archives or removes all that is due; blocks. Returns the problem that stopped it. */
  public Optional<String> runRound() {
    Optional<String> problem = attempt();
    if (!problem.equals(lastLoggedProblem)) {
      lastLoggedProblem = problem;
      problem.ifPresent(LOG::warn);
    }
    return problem;
  }

  private Optional<String> attempt() {
    // While a downgrade to Skep 0.1.0 is possible, the log must stay readable for it.
    if (StorageFormatRules.staysDowngradable(view.current())) {
      return Optional.empty();
    }
    try {
      if (!caughtUp) {
        archiver.finishRemoval();
        history.finishRemoval();
        caughtUp = true;
      }
      refusals.trim();
      return settings.archive().isPresent() ? archive(settings.archive().get()) : remove();
    } catch (IOException | UncheckedIOException | TreeUnavailableException e) {
      return Optional.of(BLOCKED_PREFIX + describe(e));
    } catch (CancellationException | CompletionException | JournalUnavailableException e) {
      caughtUp = false;
      LOG.debug("the retention was interrupted and will continue", e);
      return Optional.of("interrupted, and will continue: " + e.getMessage());
    }
  }

  private Optional<String> archive(ArchiveWriter archive) throws IOException {
    if (!canArchive) {
      return Optional.of(
          BLOCKED_PREFIX
              + "the events are in Cassandra (expected: no skep.retention.archive, or the built-in journal)");
    }
    if (!view.current().supports(Feature.ARCHIVE)) {
      return Optional.of(BLOCKED_PREFIX + Feature.ARCHIVE.unsupportedRejection().message());
    }
    while (archiver.archiveNextPiece(archive)) {
      nextListingNanos = System.nanoTime();
      pause(System.nanoTime());
    }
    return System.nanoTime() - nextListingNanos < 0
        ? Optional.empty()
        : findGap(archive.directory());
  }

  /**
   * Describes a missing or empty piece (file) of the archive. Such a gap is reported but does not
   * stop archiving, because the managers' disks would fill up.
   */
  private Optional<String> findGap(Path directory) throws IOException {
    Archive archive = Archive.open(directory, List.of());
    Optional<Piece> empty = archive.firstEmptyPiece();
    if (empty.isPresent()) {
      return Optional.of(
          "%s in %s has 0 bytes (expected: put a copy back; if there is none, move it and the earlier pieces to another directory)"
              .formatted(empty.get(), directory));
    }
    Optional<String> gap = archive.firstGap(view.current().horizon().archived());
    if (gap.isEmpty()) {
      nextListingNanos = System.nanoTime() + LISTING_INTERVAL.toNanos();
    }
    return gap.map(
        events ->
            "no piece in %s has the events %s (expected: put it back; if it is lost, move the earlier pieces to another directory)"
                .formatted(directory, events));
  }

  /**
   * Erases the content of old events, unless the swarm has an archive and this manager merely lacks
   * the setting, because the other managers would archive those events.
   */
  private Optional<String> remove() {
    if (view.current().horizon().archived() > 0 && !settings.archiveOff()) {
      return Optional.of(
          BLOCKED_PREFIX
              + "this manager has no skep.retention.archive (expected: the same as on the others, or off to end the archive)");
    }
    while (history.advance()) { // moves the horizon one step
      pause(System.nanoTime());
    }
    return Optional.empty();
  }

  private String describe(Exception e) {
    Throwable cause =
        e instanceof UncheckedIOException ? Objects.requireNonNullElse(e.getCause(), e) : e;
    String message =
        cause instanceof AccessDeniedException
            ? cause.getMessage() + ": Permission denied"
            : String.valueOf(cause.getMessage());
    // Strip the temporary file name, which would make each attempt look like a new problem.
    message = message.replaceAll("/[^/ ]*\\.age\\.[0-9a-f-]{36}\\.new", "");
    if (message.equals("No space left on device")) {
      return settings.archive().map(archive -> archive.directory() + ": ").orElse("") + message;
    }
    return message.contains("Read-only file system")
        ? message + " (expected: a writable mount that is in ReadWritePaths= of skep.service)"
        : message;
  }

  /** Sleeps four times as long as the work since {@code startNanos} took; throws if cancelled. */
  private void pause(long startNanos) {
    long until = System.nanoTime() + PAUSE_FACTOR * (System.nanoTime() - startNanos);
    do {
      if (cancelled.getAsBoolean()) {
        throw new CancellationException("this manager does not lead");
      }
      LockSupport.parkNanos(Math.min(until - System.nanoTime(), TimeUnit.SECONDS.toNanos(1)));
    } while (until - System.nanoTime() > 0);
  }
}
