package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.journal.EmptiedPayload;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.journal.LogSubscription;
import io.skep.journal.Pages;
import io.skep.journal.RecentEvents;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The event log in Cassandra, with a cache of the latest events. Each event is in the log table by
 * index, and in the entity table by entity. Reading uncached events throws {@link
 * JournalUnavailableException} if Cassandra is down. An "emptied" event has only the SHA-256 of its
 * payload. Each leader term starts with an unencrypted {@link TermOpened} marker.
 */
final class CassandraEventLog implements EventLog {
  /** Cassandra limits the size of a batch, by default to 50 KiB. */
  private static final int MAX_BATCH_ROWS = 100;

  private final Supplier<Optional<Tables>> tables;
  private final CommitTracker commits;
  private final LogGuard lossGuard;
  private final PayloadEncryptor encryptor;
  private final String cassandraAddresses;
  private final RecentEvents recent = new RecentEvents();
  private final Set<LogSubscription> subscriptions = ConcurrentHashMap.newKeySet();

  /** {@code tables} supplies nothing until Cassandra has been reached once. */
  CassandraEventLog(
      Supplier<Optional<Tables>> tables,
      CommitTracker commits,
      LogGuard lossGuard,
      PayloadEncryptor encryptor,
      String cassandraAddresses) {
    this.tables = tables;
    this.commits = commits;
    this.lossGuard = lossGuard;
    this.encryptor = encryptor;
    this.cassandraAddresses = cassandraAddresses;
  }

  @Override
  public long lastIndex() {
    return commits.lastIndex();
  }

  @Override
  public long highestSeenIndex() {
    return Math.max(lastIndex(), lossGuard.highestSeenIndex());
  }

  @Override
  public List<StoredEvent> read(long afterIndex, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
    if (afterIndex >= lastIndex()) {
      return List.of();
    }
    var cached = recent.eventsAfter(afterIndex, limit);
    if (!cached.isEmpty()) {
      return cached;
    }
    var stored = query(connected -> readPage(connected, afterIndex + 1, limit));
    recent.clearIfAnyEmptied(stored);
    return stored;
  }

  @Override
  public Optional<StoredEvent> get(long index) {
    if (index < 1 || index > lastIndex()) {
      return Optional.empty();
    }
    return read(index - 1, 1).stream().findFirst();
  }

  @Override
  public List<StoredEvent> readEntity(String persistenceId) {
    return streamEntity(persistenceId).toList();
  }

  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId) {
    return streamEntity(persistenceId, 1, Long.MAX_VALUE);
  }

  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId, long from, long to) {
    if (persistenceId.equals(TermOpened.PERSISTENCE_ID)) {
      return commits.termHistory().termStarts().stream()
          .flatMap(index -> get(index).stream())
          .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to);
    }
    return Pages.stream(
        () -> query(connected -> readEntityPage(connected.entities(), persistenceId, from, to)),
        last ->
            query(
                connected ->
                    readEntityPage(
                        connected.entities(), persistenceId, last.sequenceNr() + 1, to)));
  }

  @Override
  public long lastSequenceNr(String persistenceId) {
    return persistenceId.equals(TermOpened.PERSISTENCE_ID)
        ? commits.termHistory().newestTerm() // markers are numbered by term
        : commits.sequenceRangeOf(persistenceId).last();
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    var subscription = new LogSubscription(this, afterIndex, listener, subscriptions::remove);
    subscriptions.add(subscription);
    subscription.start();
    return subscription;
  }

  /** Adds rows that have been committed; must be called in order. */
  void addCommitted(List<LogRow> rows) {
    rows.forEach(row -> recent.add(toEvent(row), row.size()));
    subscriptions.forEach(LogSubscription::wake);
  }

  void close() {
    subscriptions.forEach(LogSubscription::close);
  }

  <T> T query(Function<Tables, T> query) {
    var connected = tables.get();
    if (connected.isEmpty()) {
      throw unreachable("has not responded yet");
    }
    try {
      return query.apply(connected.get());
    } catch (EventsLostException e) {
      lossGuard.recordLoss(e.loss());
      throw unreachable(String.valueOf(e.getMessage()));
    } catch (DriverException e) {
      throw unreachable(String.valueOf(e.getMessage()));
    }
  }

  private JournalUnavailableException unreachable(String reason) {
    return new JournalUnavailableException(Reason.DATABASE, cassandraAddresses + ": " + reason);
  }

  private List<StoredEvent> readPage(Tables connected, long from, int limit) {
    // Skips rows of deposed leaders. A gap before the page is full means lost events.
    long to = Math.min(commits.lastIndex(), from + Math.min(limit, LogTable.PAGE_SIZE) - 1);
    var termHistory = commits.termHistory();
    var found = new ArrayList<StoredEvent>();
    long bytes = 0;
    for (var rows = connected.log().rows(from, to);
        bytes <= LogTable.PAGE_BYTES && rows.hasNext(); ) {
      var row = rows.next();
      if (row.index() == from + found.size() && termHistory.isValid(row.term(), row.index())) {
        found.add(toEvent(row));
        bytes += row.size();
      }
    }
    long next = from + found.size();
    if (next <= to && bytes <= LogTable.PAGE_BYTES) {
      throw new EventsLostException(
          termHistory
              .firstGap(connected.log().positions(next, to), next, to)
              .orElse(LostRows.ofLog(next, next)));
    }
    return found;
  }

  private List<StoredEvent> readEntityPage(
      EntityTable entities, String persistenceId, long from, long to) {
    var found = new ArrayList<StoredEvent>();
    long[] bytes = {0};
    entities.readCommitted(
        persistenceId,
        from,
        to,
        commits,
        entityRow -> {
          var row = entityRow.toLogRow(persistenceId);
          found.add(toEvent(row));
          bytes[0] += row.size();
          return bytes[0] <= LogTable.PAGE_BYTES;
        });
    return found;
  }

  /**
   * Removes the payloads of an entity's events up to an index. Works from newest to oldest, so that
   * a reader that finds a payload has also found all earlier ones. Safe to retry after a failure.
   */
  void removePayloads(String persistenceId, long toIndex) {
    query(
        connected -> {
          var rows = new ArrayList<LogRow>();
          streamEntity(persistenceId)
              .takeWhile(event -> event.index() <= toIndex)
              .forEach(event -> emptiedRows(connected, event).forEach(rows::add));
          rows.reversed().stream()
              .gather(Gatherers.windowFixed(MAX_BATCH_ROWS))
              .forEach(connected.log()::write);
          if (!rows.isEmpty()) {
            connected.entities().delete(persistenceId, rows.getLast().sequenceNr());
          }
          return rows.size();
        });
  }

  /**
   * Removes the payloads of individual events. Their rows stay in the entity table, where readers
   * expect every sequence number. The log is written last, because it shows what a retry must do.
   */
  void removePayloadsAt(List<Long> indexes) {
    var events = indexes.stream().flatMap(index -> get(index).stream()).toList();
    query(
        connected -> {
          var rows = events.stream().flatMap(event -> emptiedRows(connected, event)).toList();
          for (var batch : rows.stream().gather(Gatherers.windowFixed(MAX_BATCH_ROWS)).toList()) {
            connected.entityWriter().write(batch);
            connected.log().write(batch);
          }
          return rows.size();
        });
  }

  private static Stream<LogRow> emptiedRows(Tables connected, StoredEvent event) {
    return connected.log().readRange(event.index(), event.index()).stream()
        .filter(row -> row.term() == event.term())
        .map(row -> row.emptied(event.digest()));
  }

  private StoredEvent toEvent(LogRow row) {
    var event = toStoredEvent(row);
    return row.isTermMarker()
        ? event
        : EmptiedPayload.digestIn(row.payload().bytes()).map(event::emptied).orElse(event);
  }

  private StoredEvent toStoredEvent(LogRow row) {
    var encryptedBlob = row.payload();
    return new StoredEvent(
        row.index(),
        row.term(),
        Instant.ofEpochMilli(row.writtenAt()),
        row.persistenceId(),
        row.sequenceNr(),
        encryptedBlob.serializerId(),
        encryptedBlob.manifest(),
        () ->
            row.isTermMarker()
                ? encryptedBlob.bytes()
                : encryptor.decryptEvent(encryptedBlob, row.persistenceId(), row.sequenceNr()),
        self ->
            row.isTermMarker()
                ? TermOpened.read(encryptedBlob.bytes())
                : encryptor.decode(encryptedBlob, self.bytes()));
  }
}
