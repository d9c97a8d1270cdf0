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
 * Streams events of the journal as server-sent events, or returns them in batches. Events are read
 * only as fast as the client consumes them, so a slow client needs no extra memory.
 *
 * <p>A client that reconnects resumes after the last ID that it received. When the stream is idle,
 * and when it ends, a message without data carries the last ID scanned, so that filtered-out events
 * are not scanned again.
 */
final class EventStream {
  private static final int BATCH = 256;

  /** The limit on events scanned for one batch; scanning this many takes a few seconds. */
  private static final long MOST_READ = 100_000;

  /** The limit on the memory that one batch takes. */
  private static final long MOST_BYTES = 16 << 20;

  private static final Duration SILENCE = Duration.ofSeconds(15);

  /** Encoded events; {@code last} is the index of the last event scanned, matching or not. */
  private record Piece(long last, ByteString text) {}

  private final Audit audit;
  private final Predicate<LoggedEvent> filter;
  private final EventSight sight;
  private final Executor reader;

  /** The swarm's state before the next event, to resolve IDs to names; null without summaries. */
  private @Nullable SwarmView told;

  private Masking masking = Masking.ON;
  private @Nullable CloudEvents envelope;

  EventStream(Audit audit, Predicate<LoggedEvent> filter, EventSight sight, Executor reader) {
    this.audit = audit;
    this.filter = filter;
    this.sight = sight;
    this.reader = reader;
  }

  /** Adds a readable summary to each event after the given index; reads from disk. */
  EventStream telling(long after, Masking credentials) {
    masking = credentials;
    told = audit.history().before(audit.view(), after + 1);
    return this;
  }

  /** Wraps each event as a CloudEvent. */
  EventStream in(CloudEvents cloudEvents) {
    envelope = cloudEvents;
    return this;
  }

  /**
   * Returns the events with an index greater than {@code after}.
   *
   * @param start the index after which to begin scanning, for filters that need earlier events
   * @param follow whether to wait for new events; otherwise the stream ends with the log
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

  /** A page of events; {@code last} is the index of the last event scanned, matching or not. */
  record Batch(ArrayNode events, long last) {}

  /**
   * Returns up to {@code limit} events; reads from disk. The batch may be empty although more
   * events match, if the scan limit is reached first.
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

  /** Returns a message with an ID and no data. */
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
