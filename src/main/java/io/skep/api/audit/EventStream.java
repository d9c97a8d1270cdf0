package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.EventJson;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.EventVisibility;
import io.skep.model.display.SecretMasking;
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
  private static final int READ_BATCH_SIZE = 256;

  /** The limit on events scanned for one batch; scanning this many takes a few seconds. */
  private static final long MAX_SCANNED_EVENTS = 100_000;

  /** The limit on the memory that one batch takes. */
  private static final long MAX_BATCH_BYTES = 16 << 20;

  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(15);

  /** Encoded events; {@code last} is the index of the last event scanned, matching or not. */
  private record Chunk(long last, ByteString text) {}

  private final AuditSource audit;
  private final Predicate<LoggedEvent> filter;
  private final EventVisibility visibility;
  private final Executor diskExecutor;

  /** The swarm's state before the next event, to resolve IDs to names; null without summaries. */
  private @Nullable SwarmView summaryView;

  private SecretMasking masking = SecretMasking.ON; // Hides credentials in summaries.
  private @Nullable CloudEvents cloudEventsFormat;

  EventStream(
      AuditSource audit,
      Predicate<LoggedEvent> filter,
      EventVisibility visibility,
      Executor diskExecutor) {
    this.audit = audit;
    this.filter = filter;
    this.visibility = visibility;
    this.diskExecutor = diskExecutor;
  }

  /** Adds a readable summary to each event after the given index; reads from disk. */
  EventStream withSummaries(long after, SecretMasking summaryMasking) {
    masking = summaryMasking;
    summaryView = audit.history().viewBefore(audit.view(), after + 1);
    return this;
  }

  EventStream asCloudEvents(CloudEvents cloudEvents) {
    cloudEventsFormat = cloudEvents;
    return this;
  }

  /**
   * Returns the events with an index greater than {@code after}; with {@code follow}, also future
   * ones. Scanning begins after {@code scanAfter}, for filters that need earlier events.
   */
  Source<ByteString, NotUsed> stream(long scanAfter, long after, boolean follow) {
    long end = follow ? Long.MAX_VALUE : audit.lastIndex().getAsLong();
    AtomicLong lastScanned = new AtomicLong(after);
    Source<ByteString, NotUsed> events =
        Source.unfoldAsync(scanAfter, (Long index) -> readChunk(index, after, end))
            .map(
                chunk -> {
                  lastScanned.accumulateAndGet(chunk.last(), Math::max);
                  return chunk.text();
                })
            .filter(ByteString::nonEmpty);
    return follow
        ? events.keepAlive(
            KEEP_ALIVE_INTERVAL, () -> ByteString.fromString(idMessage(lastScanned.get())))
        : events;
  }

  /** A page of events; {@code last} is the index of the last event scanned, matching or not. */
  record Batch(ArrayNode events, long last) {}

  /**
   * Returns up to {@code limit} events; reads from disk. The batch may be empty although more
   * events match, if the scan limit is reached first.
   */
  Batch batch(long scanAfter, long after, int limit) {
    ArrayNode batch = JsonNodeFactory.instance.arrayNode();
    long last = scanAfter;
    long bytes = 0;
    while (batch.size() < limit
        && bytes < MAX_BATCH_BYTES
        && last - Math.max(scanAfter, after) < MAX_SCANNED_EVENTS) {
      List<LoggedEvent> events = audit.history().eventsAfter(last, READ_BATCH_SIZE);
      if (events.isEmpty()) {
        break;
      }
      for (LoggedEvent event : events) {
        if (batch.size() == limit || bytes >= MAX_BATCH_BYTES) {
          break;
        }
        if (filter.test(event) && event.index() > after && visibility.canSee(event)) {
          batch.add(json(event));
          bytes += Size.of(batch.get(batch.size() - 1)).heapBytes();
        }
        summaryView = summaryView == null ? null : summaryView.apply(event);
        last = event.index();
      }
    }
    return new Batch(batch, Math.max(last, after));
  }

  private CompletionStage<Optional<Pair<Long, Chunk>>> readChunk(long index, long after, long end) {
    if (index >= end) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return audit
        .view()
        .whenReached(index + 1)
        .thenApplyAsync(
            view -> {
              List<LoggedEvent> events = audit.history().eventsAfter(index, READ_BATCH_SIZE);
              long last = events.isEmpty() ? index + 1 : events.getLast().index();
              StringBuilder text = new StringBuilder();
              long written = after;
              for (LoggedEvent event : events) {
                if (filter.test(event)
                    && event.index() > after
                    && event.index() <= end
                    && visibility.canSee(event)) {
                  write(text, event);
                  written = event.index();
                }
                summaryView = summaryView == null ? null : summaryView.apply(event);
              }
              if (last >= end && written < end) {
                text.append(idMessage(end));
              }
              Chunk chunk = new Chunk(last, ByteString.fromString(text.toString()));
              return Optional.of(Pair.create(last, chunk));
            },
            diskExecutor);
  }

  private static String idMessage(long index) {
    return "id: " + index + "\n\n";
  }

  private void write(StringBuilder text, LoggedEvent event) {
    text.append("id: ").append(event.index()).append('\n');
    text.append("data: ").append(json(event)).append("\n\n");
  }

  private ObjectNode json(LoggedEvent unredacted) {
    LoggedEvent event = visibility.redact(unredacted);
    ObjectNode json =
        summaryView == null
            ? EventJson.of(event)
            : EventJson.of(
                event,
                EventSummary.of(visibility.visibleStateBefore(summaryView, event), event, masking));
    return cloudEventsFormat == null ? json : cloudEventsFormat.wrap(event, json);
  }
}
