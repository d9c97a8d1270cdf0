package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.EventSummary;
import io.skep.model.display.Masking;
import io.skep.model.limit.Size;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Streams events of the journal as server-sent events. They are read only as fast as the client
 * takes them, so a slow client needs no extra memory. A client that reconnects continues after the
 * last id it received. In silence, and at the end, it gets the ids of events that were filtered
 * out, as messages without data, so that these need not be read again.
 */
final class EventStream {
  private static final int BATCH = 256;

  /** How many events are read for a list at most; takes some seconds. */
  private static final long MOST_READ = 100_000;

  /** A list of events ends when it takes this much memory. */
  private static final long MOST_BYTES = 16 << 20;

  private static final Duration SILENCE = Duration.ofSeconds(15);

  /**
   * Some of the events.
   *
   * @param last the index of the last event that was read, whether it is in the text or not
   */
  private record Piece(long last, ByteString text) {}

  private final Audit audit;
  private final Predicate<LoggedEvent> filter;
  private final EventSight sight;
  private final Executor reader;

  /**
   * The swarm's state before the next event, used to show names instead of ids; null if not needed.
   */
  private @Nullable SwarmView told;

  private Masking masking = Masking.ON;
  private @Nullable CloudEvents envelope;

  EventStream(Audit audit, Predicate<LoggedEvent> filter, EventSight sight, Executor reader) {
    this.audit = audit;
    this.filter = filter;
    this.sight = sight;
    this.reader = reader;
  }

  /** Adds a description with names to each event; reads from disk. */
  EventStream telling(long after, Masking credentials) {
    masking = credentials;
    told = audit.history().before(audit.view(), after + 1);
    return this;
  }

  /** Puts each event into this envelope. */
  EventStream in(CloudEvents cloudEvents) {
    envelope = cloudEvents;
    return this;
  }

  /**
   * Returns the events after an index.
   *
   * @param start the index after which to begin to read, for filters that need earlier events
   * @param follow whether to go on with new events; else the stream ends with the log
   */
  Source<ByteString, NotUsed> from(long start, long after, boolean follow) {
    long end = follow ? Long.MAX_VALUE : audit.lastIndex().getAsLong();
    AtomicLong passed = new AtomicLong(after);
    Source<ByteString, NotUsed> events =
        Source.unfoldAsync(start, (Long index) -> next(index, after, end))
            .map(
                piece -> {
                  passed.accumulateAndGet(piece.last(), Math::max);
                  return piece.text();
                })
            .filter(ByteString::nonEmpty);
    return follow
        ? events.keepAlive(SILENCE, () -> ByteString.fromString(id(passed.get())))
        : events;
  }

  /**
   * Some of the events.
   *
   * @param last the index of the last event that was read, whether it is in the list or not
   */
  record Batch(ArrayNode events, long last) {}

  /**
   * Returns the next events as a list; reads from disk. The list may be empty although there are
   * more, if these are far away.
   *
   * @param limit how many at most
   */
  Batch batch(long start, long after, int limit) {
    ArrayNode batch = JsonNodeFactory.instance.arrayNode();
    long last = start;
    long bytes = 0;
    while (batch.size() < limit
        && bytes < MOST_BYTES
        && last - Math.max(start, after) < MOST_READ) {
      List<LoggedEvent> events = audit.history().after(last, BATCH);
      if (events.isEmpty()) {
        break;
      }
      for (LoggedEvent event : events) {
        if (batch.size() == limit || bytes >= MOST_BYTES) {
          break;
        }
        if (filter.test(event) && event.index() > after && sight.sees(event)) {
          batch.add(json(event));
          bytes += Size.of(batch.get(batch.size() - 1)).memory();
        }
        told = told == null ? null : told.apply(event);
        last = event.index();
      }
    }
    return new Batch(batch, Math.max(last, after));
  }

  private CompletionStage<Optional<Pair<Long, Piece>>> next(long index, long after, long end) {
    if (index >= end) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return audit
        .view()
        .reached(index + 1)
        .thenApplyAsync(
            view -> {
              List<LoggedEvent> events = audit.history().after(index, BATCH);
              long last = events.isEmpty() ? index + 1 : events.getLast().index();
              StringBuilder text = new StringBuilder();
              long written = after;
              for (LoggedEvent event : events) {
                if (filter.test(event)
                    && event.index() > after
                    && event.index() <= end
                    && sight.sees(event)) {
                  write(text, event);
                  written = event.index();
                }
                told = told == null ? null : told.apply(event);
              }
              if (last >= end && written < end) {
                text.append(id(end));
              }
              Piece piece = new Piece(last, ByteString.fromString(text.toString()));
              return Optional.of(Pair.create(last, piece));
            },
            reader);
  }

  /** A message without data. */
  private static String id(long index) {
    return "id: " + index + "\n\n";
  }

  private void write(StringBuilder text, LoggedEvent event) {
    text.append("id: ").append(event.index()).append('\n');
    text.append("data: ").append(json(event)).append("\n\n");
  }

  private ObjectNode json(LoggedEvent whole) {
    LoggedEvent event = sight.shown(whole);
    ObjectNode json =
        told == null
            ? EventJson.of(event)
            : EventJson.of(event, EventSummary.of(sight.before(told, event), event, masking));
    return envelope == null ? json : envelope.wrap(event, json);
  }
}
