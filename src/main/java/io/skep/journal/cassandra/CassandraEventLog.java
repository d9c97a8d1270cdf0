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
 * The event log in Cassandra, with a cache of the latest events.
 *
 * <p>Older events are read from Cassandra; those calls throw {@link JournalUnavailableException} if
 * it does not respond. An "emptied" event is one whose payload was replaced by its SHA-256.
 */
final class CassandraEventLog implements EventLog {
  /** Cassandra limits the size of a batch, by default to 50 KiB. */
  private static final int EMPTIED_TOGETHER = 100;

  private final Supplier<Optional<Tables>> tables;
  private final LogTail tail;
  private final LogGuard guard;
  private final Sealing sealing;
  private final String place;
  private final RecentEvents recent = new RecentEvents();
  private final Set<LogSubscription> subscriptions = ConcurrentHashMap.newKeySet();

  /**
   * @param tables returns the tables; empty until Cassandra has been reached once
   * @param guard is notified when a read finds rows missing
   * @param place Cassandra's addresses, for messages
   */
  CassandraEventLog(
      Supplier<Optional<Tables>> tables,
      LogTail tail,
      LogGuard guard,
      Sealing sealing,
      String place) {
    this.tables = tables;
    this.tail = tail;
    this.guard = guard;
    this.sealing = sealing;
    this.place = place;
  }

  @Override
  public long lastIndex() {
    return tail.last();
  }

  @Override
  public long highestSeen() {
    return Math.max(lastIndex(), guard.seen());
  }

  @Override
  public List<StoredEvent> read(long afterIndex, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
    if (afterIndex >= lastIndex()) {
      return List.of();
    }
    var known = recent.after(afterIndex, limit);
    if (!known.isEmpty()) {
      return known;
    }
    var stored = ask(open -> stored(open, afterIndex + 1, limit));
    recent.check(stored);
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
      return tail.tenures().beginnings().stream()
          .flatMap(index -> get(index).stream())
          .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to);
    }
    return Pages.stream(
        () -> ask(open -> pageOf(open.entities(), persistenceId, from, to)),
        last -> ask(open -> pageOf(open.entities(), persistenceId, last.sequenceNr() + 1, to)));
  }

  @Override
  public long lastNumber(String persistenceId) {
    return persistenceId.equals(TermOpened.PERSISTENCE_ID)
        ? tail.tenures().newest()
        : tail.head(persistenceId).last();
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    var subscription = new LogSubscription(this, afterIndex, listener, subscriptions::remove);
    subscriptions.add(subscription);
    subscription.start();
    return subscription;
  }

  /** Adds rows that have been committed; must be called in order. */
  void committed(List<LogRow> rows) {
    rows.forEach(row -> recent.add(event(row), row.size()));
    subscriptions.forEach(LogSubscription::wake);
  }

  void close() {
    subscriptions.forEach(LogSubscription::close);
  }

  /** Queries Cassandra and translates its errors to those of a journal. */
  <T> T ask(Function<Tables, T> question) {
    var open = tables.get();
    if (open.isEmpty()) {
      throw unreachable("has not responded yet");
    }
    try {
      return question.apply(open.get());
    } catch (EventsLostException e) {
      guard.noticed(e.loss());
      throw unreachable(String.valueOf(e.getMessage()));
    } catch (DriverException e) {
      throw unreachable(String.valueOf(e.getMessage()));
    }
  }

  private JournalUnavailableException unreachable(String why) {
    return new JournalUnavailableException(Reason.DATABASE, place + ": " + why);
  }

  private List<StoredEvent> stored(Tables open, long from, int limit) {
    long to = Math.min(tail.last(), from + Math.min(limit, LogTable.PAGE) - 1);
    var termHistory = tail.tenures();
    var found = new ArrayList<StoredEvent>();
    long bytes = 0;
    for (var rows = open.log().rows(from, to); bytes <= LogTable.PAGE_BYTES && rows.hasNext(); ) {
      var row = rows.next();
      if (row.index() == from + found.size() && termHistory.counts(row.term(), row.index())) {
        found.add(event(row));
        bytes += row.size();
      }
    }
    long next = from + found.size();
    if (next <= to && bytes <= LogTable.PAGE_BYTES) {
      throw new EventsLostException(
          termHistory
              .firstHole(open.log().places(next, to), next, to)
              .orElse(Loss.ofLog(next, next)));
    }
    return found;
  }

  private List<StoredEvent> pageOf(EntityTable entities, String persistenceId, long from, long to) {
    var found = new ArrayList<StoredEvent>();
    long[] bytes = {0};
    entities.readWhole(
        persistenceId,
        from,
        to,
        tail,
        one -> {
          var row = one.inLog(persistenceId);
          found.add(event(row));
          bytes[0] += row.size();
          return bytes[0] <= LogTable.PAGE_BYTES;
        });
    return found;
  }

  /**
   * Removes the payloads of an entity's events up to an index. Works from newest to oldest, so that
   * a reader that finds a payload has also found all earlier ones. Safe to retry after a failure.
   */
  void empty(String persistenceId, long toIndex) {
    ask(
        open -> {
          var rows = new ArrayList<LogRow>();
          streamEntity(persistenceId)
              .takeWhile(event -> event.index() <= toIndex)
              .forEach(event -> emptied(open, event).forEach(rows::add));
          rows.reversed().stream()
              .gather(Gatherers.windowFixed(EMPTIED_TOGETHER))
              .forEach(open.log()::write);
          if (!rows.isEmpty()) {
            open.entities().delete(persistenceId, rows.getLast().sequenceNr());
          }
          return rows.size();
        });
  }

  /**
   * Removes the payloads of individual events. Their rows stay in the entity table, where readers
   * expect every sequence number. The log is written last, because it shows what a retry must do.
   */
  void emptyEach(List<Long> indexes) {
    var events = indexes.stream().flatMap(index -> get(index).stream()).toList();
    ask(
        open -> {
          var rows = events.stream().flatMap(event -> emptied(open, event)).toList();
          for (var part : rows.stream().gather(Gatherers.windowFixed(EMPTIED_TOGETHER)).toList()) {
            open.entityRows().write(part);
            open.log().write(part);
          }
          return rows.size();
        });
  }

  private static Stream<LogRow> emptied(Tables open, StoredEvent event) {
    return open.log().between(event.index(), event.index()).stream()
        .filter(row -> row.term() == event.term())
        .map(row -> row.emptied(event.digest()));
  }

  private StoredEvent event(LogRow row) {
    var event = stored(row);
    return row.isOwn()
        ? event
        : EmptiedPayload.digestIn(row.payload().bytes()).map(event::emptied).orElse(event);
  }

  private StoredEvent stored(LogRow row) {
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
            row.isOwn()
                ? encryptedBlob.bytes()
                : sealing.openEvent(encryptedBlob, row.persistenceId(), row.sequenceNr()),
        self ->
            row.isOwn()
                ? TermOpened.read(encryptedBlob.bytes())
                : sealing.decode(encryptedBlob, self.bytes()));
  }
}
