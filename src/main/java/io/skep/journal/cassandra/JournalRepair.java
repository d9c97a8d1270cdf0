package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.external.files.Directories;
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
 * copy of the newest events. A term is one leader's period of writing to the log. Methods throw
 * {@link CopyFailedException} if Cassandra is down.
 */
public final class JournalRepair implements AutoCloseable {
  private final Tables tables;
  private final KeyspaceScans scans;
  private final PayloadCipher cipher;
  private final TailFiles localCopy;

  /**
   * The result of a check.
   *
   * @param expectedEvents how many events the log should have
   * @param lastContiguousIndex the index of the last event before the first gap
   * @param missing descriptions of what is missing; empty if the keyspace is complete
   * @param replaced whether a later leader reused indexes of lost events, making them unrestorable
   */
  public record Findings(
      long expectedEvents, long lastContiguousIndex, List<String> missing, boolean replaced) {}

  public interface LossNotice {
    /** Returns the events that record an accepted loss, to be appended in the log's last term. */
    List<CopiedEvent> createEvents(EventSource log, List<String> lost, long lastIntactIndex);
  }

  JournalRepair(Tables tables, KeyspaceScans scans, PayloadCipher cipher, TailFiles localCopy) {
    this.tables = tables;
    this.scans = scans;
    this.cipher = cipher;
    this.localCopy = localCopy;
  }

  /** Reads the whole keyspace and changes nothing. Safe while managers are running. */
  public Findings check() throws IOException {
    var lastSeen = localCopy.lastSeen();
    var inventory = translateErrors(() -> LogInventory.scan(tables, scans, lastSeen));
    return new Findings(
        inventory.end(),
        inventory.present().nextClearBit(1) - 1L, // present(): the indexes that have a valid row
        inventory.describeMissing(),
        !inventory.replaced().isEmpty());
  }

  /**
   * Restores missing events from this manager's copy, a backup and the keyspace's other tables, and
   * returns how many were restored. Safe while managers are running.
   */
  public long refill(@Nullable EventSource backup) throws IOException {
    var lastSeen = localCopy.lastSeen();
    var copies = new ArrayList<LogRefill.RowSource>();
    copies.add(this::readLocalRows);
    if (backup != null) {
      copies.add(consumer -> readBackupRows(backup, consumer));
    }
    return translateErrors(() -> new LogRefill(tables, scans, cipher).run(lastSeen, copies));
  }

  private void readLocalRows(Consumer<LogRow> consumer) {
    try {
      for (var file : localCopy.rowFiles()) {
        RowFile.read(file).forEach(consumer);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void readBackupRows(EventSource backup, Consumer<LogRow> consumer) {
    for (var events = backup.readAfter(0);
        !events.isEmpty();
        events = backup.readAfter(events.getLast().index())) {
      events.stream().map(LogRow::of).forEach(consumer);
    }
  }

  /**
   * Accepts as lost the events that are missing at the end of the log, or whose indexes were
   * reused. This manager, named {@code node}, must be stopped, because it has seen those events.
   * Returns where the local copy of events was moved; empty if there is none or nothing was lost.
   * Throws {@link CopyFailedException} if valid events follow a gap.
   */
  public Optional<Path> acceptLoss(String node, Instant now, LossNotice notice) throws IOException {
    var lastSeen = localCopy.lastSeen();
    boolean accepted =
        translateErrors(
            () -> recordLoss(LogInventory.scan(tables, scans, lastSeen), node, now, notice));
    if (!accepted || !Files.exists(localCopy.directory())) {
      return Optional.empty();
    }
    var movedTo =
        localCopy
            .directory()
            .resolveSibling(
                localCopy.directory().getFileName()
                    + ".lost-"
                    + lastSeen.index()
                    + "-"
                    + now.getEpochSecond());
    Directories.move(localCopy.directory(), movedTo);
    return Optional.of(movedTo);
  }

  private boolean recordLoss(LogInventory inventory, String node, Instant now, LossNotice notice) {
    var gaps = inventory.gaps();
    if (gaps.isEmpty() && inventory.replaced().isEmpty()) {
      return false;
    }
    // an event exists after the first gap
    if (!gaps.isEmpty() && inventory.present().length() > gaps.getFirst().from()) {
      throw new CopyFailedException(
          "the log goes on after the missing "
              + gaps.getFirst().describe()
              + ", and later events are never given up (expected: a repair from another manager or with --backup; or 'skep restore --at "
              + (gaps.getFirst().from() - 1)
              + " --to NEW-DIRECTORY --advertise-addr ADDRESS --take-over')");
    }
    // Snapshots may include the effects of the lost events.
    scans.deleteSnapshots();
    long last = startTermAfterLoss(inventory, node, now);
    long lastIntactIndex =
        inventory.replaced().stream().mapToLong(loss -> loss.from() - 1).reduce(last, Math::min);
    try (var log = new CassandraEventSource(tables, () -> {})) {
      var rows =
          notice.createEvents(log, inventory.describeMissing(), lastIntactIndex).stream()
              .map(LogRow::of)
              .toList();
      tables.entityWriter().write(rows); // the table of events by entity
      tables.log().write(rows);
    }
    tables.lossReports().all().forEach(tables.lossReports()::remove); // filed by managers
    return true;
  }

  /**
   * Opens a new term after the last complete write, so that rows of the lost events can never
   * become valid again. Returns the index of that write's last event.
   */
  private long startTermAfterLoss(LogInventory inventory, String node, Instant now) {
    long last;
    try (var source = new CassandraEventSource(tables, () -> {})) {
      last = source.lastIndex();
    }
    if (last == 0) {
      throw new CopyFailedException(
          "the keyspace has no events (expected: a repair with --backup, or 'skep restore')");
    }
    var openTerm = tables.terms().readOpenTermSerial();
    long term = Math.max(openTerm.term(), inventory.highestTerm()) + 1;
    var processId = UUID.randomUUID();
    LogRefill.requireApplied(
        tables
                .terms()
                .claim(
                    // identifies the swarm's key
                    openTerm, term, processId, openTerm.election(), new KeyCheck(cipher).create())
            && tables.terms().recordStart(term, last + 1, node, now));
    tables
        .log()
        .write(
            List.of(
                LogRow.termOpened(
                    last + 1, new TermOpened(term, node), processId, now.toEpochMilli())));
    return last;
  }

  private static <T> T translateErrors(Supplier<T> work) {
    try {
      return work.get();
    } catch (DriverException e) {
      throw new CopyFailedException(
          "Cassandra does not answer: " + CassandraSessions.rootMessage(e));
    }
  }

  @Override
  public void close() {
    scans.session().close();
  }
}
