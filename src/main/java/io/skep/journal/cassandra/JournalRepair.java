package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.files.Directories;
import io.skep.journal.PayloadCipher;
import io.skep.journal.TermOpened;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.CopyFailedException;
import io.skep.journal.copy.EventSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a swarm's Cassandra keyspace for lost events and repairs it, using one manager's local
 * copy of the newest events. Methods throw {@link CopyFailedException} if Cassandra is down.
 */
public final class JournalRepair implements AutoCloseable {
  private final Tables tables;
  private final KeyspaceScans scans;
  private final PayloadCipher cipher;
  private final TailFiles files;

  /**
   * The result of a check.
   *
   * @param events how many events the log should have
   * @param whole the index of the last event before the first gap
   * @param missing descriptions of what is missing; empty if the keyspace is complete
   * @param replaced whether a later leader reused indexes of lost events, making them unrestorable
   */
  public record Findings(long events, long whole, List<String> missing, boolean replaced) {}

  /** Creates the events that record an accepted loss in the log. */
  public interface Notice {
    /**
     * Returns the events to append to the log, in the term of its last event.
     *
     * @param lost descriptions of the lost events
     * @param shared the index of the last event before the lost ones
     */
    List<CopiedEvent> of(EventSource log, List<String> lost, long shared);
  }

  JournalRepair(Tables tables, KeyspaceScans scans, PayloadCipher cipher, TailFiles files) {
    this.tables = tables;
    this.scans = scans;
    this.cipher = cipher;
    this.files = files;
  }

  /** Reads the whole keyspace and changes nothing. Safe while managers are running. */
  public Findings check() throws IOException {
    var seen = files.seen();
    var survey = asking(() -> LogSurvey.of(tables, scans, seen));
    return new Findings(
        survey.end(),
        survey.present().nextClearBit(1) - 1L,
        survey.words(),
        !survey.replaced().isEmpty());
  }

  /**
   * Restores missing events from this manager's copy, a backup and the keyspace's other tables, and
   * returns how many were restored. Safe while managers are running.
   */
  public long refill(@Nullable EventSource backup) throws IOException {
    var seen = files.seen();
    var copies = new ArrayList<LogRefill.Copies>();
    copies.add(this::ownRows);
    if (backup != null) {
      copies.add(taken -> rowsOf(backup, taken));
    }
    return asking(() -> new LogRefill(tables, scans, cipher).run(seen, copies));
  }

  private void ownRows(Consumer<LogRow> taken) {
    try {
      for (var file : files.all()) {
        RowFile.read(file).forEach(taken);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void rowsOf(EventSource backup, Consumer<LogRow> taken) {
    for (var events = backup.after(0);
        !events.isEmpty();
        events = backup.after(events.getLast().index())) {
      events.stream().map(LogRow::of).forEach(taken);
    }
  }

  /**
   * Accepts as lost the events that are missing at the end of the log, or whose indexes were
   * reused. This manager must be stopped, because it has seen those events.
   *
   * @param node this manager's name
   * @return where the local copy of events was moved; empty if there is none or nothing was lost
   * @throws CopyFailedException if valid events follow a gap
   */
  public Optional<Path> acceptLoss(String node, Instant now, Notice notice) throws IOException {
    var seen = files.seen();
    boolean gaveUp = asking(() -> giveUp(LogSurvey.of(tables, scans, seen), node, now, notice));
    if (!gaveUp || !Files.exists(files.folder())) {
      return Optional.empty();
    }
    var aside =
        files
            .folder()
            .resolveSibling(
                files.folder().getFileName()
                    + ".lost-"
                    + seen.index()
                    + "-"
                    + now.getEpochSecond());
    Directories.move(files.folder(), aside);
    return Optional.of(aside);
  }

  private boolean giveUp(LogSurvey survey, String node, Instant now, Notice notice) {
    var holes = survey.holes();
    if (holes.isEmpty() && survey.replaced().isEmpty()) {
      return false;
    }
    if (!holes.isEmpty() && survey.present().length() > holes.getFirst().from()) {
      throw new CopyFailedException(
          "the log goes on after the missing "
              + holes.getFirst().words()
              + ", and later events are never given up (expected: a repair from another manager or with --backup; or 'skep restore --at "
              + (holes.getFirst().from() - 1)
              + " --to NEW-DIRECTORY --advertise-addr ADDRESS --take-over')");
    }
    // Snapshots may include the effects of the lost events.
    scans.deleteSnapshots();
    long last = closeLog(survey, node, now);
    long shared =
        survey.replaced().stream().mapToLong(loss -> loss.from() - 1).reduce(last, Math::min);
    try (var log = new CassandraEventSource(tables, () -> {})) {
      var rows = notice.of(log, survey.words(), shared).stream().map(LogRow::of).toList();
      tables.entityRows().write(rows);
      tables.log().write(rows);
    }
    tables.reports().all().forEach(tables.reports()::remove);
    return true;
  }

  /**
   * Opens a new term after the last complete write, so that rows of the lost events can never
   * become valid again. Returns the index of that write's last event.
   */
  private long closeLog(LogSurvey survey, String node, Instant now) {
    long last;
    try (var source = new CassandraEventSource(tables, () -> {})) {
      last = source.last();
    }
    if (last == 0) {
      throw new CopyFailedException(
          "the keyspace has no events (expected: a repair with --backup, or 'skep restore')");
    }
    var open = tables.terms().agreed();
    long term = Math.max(open.term(), survey.highestTerm()) + 1;
    var process = UUID.randomUUID();
    LogRefill.requireUndisturbed(
        tables.terms().take(open, term, process, open.election(), new KeyCheck(cipher).create())
            && tables.terms().record(term, last + 1, node, now));
    tables
        .log()
        .write(
            List.of(
                LogRow.termOpened(
                    last + 1, new TermOpened(term, node), process, now.toEpochMilli())));
    return last;
  }

  private static <T> T asking(Supplier<T> work) {
    try {
      return work.get();
    } catch (DriverException e) {
      throw new CopyFailedException("Cassandra does not answer: " + CassandraSessions.reason(e));
    }
  }

  @Override
  public void close() {
    scans.session().close();
  }
}
