package io.skep.api.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.EngineProxy;
import io.skep.api.proxy.EngineStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.stream.javadsl.FramingTruncation;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /events}: merges the events of the Docker Engine and of the swarm into one stream. The
 * request goes to the engine first, so that invalid requests get the engine's error message.
 */
public record EventsHandler(EngineProxy engineProxy, SwarmEvents swarm, Clock clock)
    implements Handler {
  private static final ByteString NEWLINE = ByteString.fromString("\n");
  private static final int MAX_EVENT_BYTES = 4 << 20;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private record TimedLine(ByteString bytes, long timeNano) {}

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
    return catchUp(request)
        .thenCompose(
            catchUp ->
                engineProxy.stream(request.version(), "/events" + query)
                    .handle(
                        (stream, failure) ->
                            failure == null
                                ? merged(request, stream, catchUp)
                                : withoutEngine(request, failure, catchUp))
                    .thenCompose(response -> response));
  }

  /** The result of catching up with the leader: an exception, or null on success. */
  private record CatchUp(Instant requestedAt, @Nullable Throwable failure) {}

  /** Waits for this manager to catch up with the leader, unless no swarm events are wanted. */
  private CompletionStage<CatchUp> catchUp(ApiRequest request) {
    Instant requestedAt = clock.instant();
    return wantsSwarmEvents(request)
        ? swarm.catchUp().handle((caughtUp, failure) -> new CatchUp(requestedAt, failure))
        : CompletableFuture.completedFuture(new CatchUp(requestedAt, null));
  }

  private static boolean wantsSwarmEvents(ApiRequest request) {
    try {
      // 500 is the HTTP status of the exception if the filters are malformed.
      return !new SwarmEventFilter(request.filters(500)).excludesSwarm();
    } catch (ApiException unreadable) {
      return false; // the engine will refuse the request
    }
  }

  private CompletionStage<ApiResponse> merged(
      ApiRequest request, EngineStream stream, CatchUp catchUp) {
    Source<ByteString, NotUsed> engineLines = stream.body();
    if (stream.head().status() != 200) {
      return CompletableFuture.completedFuture(
          ApiResponse.stream(
              stream.head().status(), stream.head().headers().value("Content-Type"), engineLines));
    }
    EventTimeRange range = EventTimeRange.of(request.query());
    SwarmEventFilter filter = new SwarmEventFilter(request.filters(500));
    EventFormat format = format(request);
    VisibleEvents visible = new VisibleEvents(swarm.visibility(request));
    Source<ByteString, NotUsed> lines =
        visible
            .filterEngineEvents(
                engineLines.via(
                    Framing.delimiter(NEWLINE, MAX_EVENT_BYTES, FramingTruncation.ALLOW)))
            .map(line -> format.adaptEngineLine(line.concat(NEWLINE)));
    Instant now = clock.instant();
    if (range.isPast(now) && catchUp.failure() != null) {
      return CompletableFuture.failedStage(catchUp.failure());
    }
    Source<ByteString, NotUsed> all =
        range.isPast(now)
            ? sorted(lines, visible.filterSwarmEvents(pastEvents(range, filter)))
            : lines.merge(
                visible
                    .filterSwarmEvents(liveEvents(range, filter, now, catchUp))
                    .map(SwarmEvent::jsonLine),
                false);
    return CompletableFuture.completedFuture(respond(format, all));
  }

  private EventFormat format(ApiRequest request) {
    return EventFormat.of(
        request.headers(), engineProxy.responseVersion(request), engineProxy.facts().apiVersion());
  }

  private static ApiResponse respond(EventFormat format, Source<ByteString, NotUsed> lines) {
    return ApiResponse.stream(200, Optional.of(format.contentType()), lines.map(format::frame));
  }

  /** If the engine is down, clients that want only swarm events still get them. */
  private CompletionStage<ApiResponse> withoutEngine(
      ApiRequest request, Throwable failure, CatchUp catchUp) {
    SwarmEventFilter filter = new SwarmEventFilter(request.filters(500));
    if (!filter.admitsOnlySwarm()) {
      return CompletableFuture.failedStage(failure);
    }
    EventTimeRange range = EventTimeRange.of(request.query());
    Instant now = clock.instant();
    if (range.isPast(now) && catchUp.failure() != null) {
      return CompletableFuture.failedStage(catchUp.failure());
    }
    Source<SwarmEvent, NotUsed> events =
        new VisibleEvents(swarm.visibility(request))
            .filterSwarmEvents(
                range.isPast(now)
                    ? pastEvents(range, filter)
                    : liveEvents(range, filter, now, catchUp));
    return CompletableFuture.completedFuture(
        respond(format(request), events.map(SwarmEvent::jsonLine)));
  }

  private Source<SwarmEvent, NotUsed> pastEvents(EventTimeRange range, SwarmEventFilter filter) {
    return swarm
        .pastEvents(range.since().orElse(Instant.EPOCH), range.until().orElseThrow())
        .filter(filter::includes);
  }

  private Source<SwarmEvent, NotUsed> liveEvents(
      EventTimeRange range, SwarmEventFilter filter, Instant now, CatchUp catchUp) {
    Optional<Instant> since =
        range
            .since()
            .or(() -> range.until().isPresent() ? Optional.of(Instant.EPOCH) : Optional.empty());
    Source<SwarmEvent, NotUsed> events =
        (catchUp.failure() == null
                ? swarm.follow(since)
                : followWhenCaughtUp(since, catchUp.requestedAt()))
            .filter(filter::includes);
    if (range.until().isEmpty()) {
      return events;
    }
    Source<SwarmEvent, NotUsed> untilDeadline =
        events.takeWithin(Duration.between(now, range.until().get()));
    if (catchUp.failure() != null) {
      return untilDeadline;
    }
    // The timeout may fire while the log is still being read, so append the events that it cut off.
    AtomicLong sent = new AtomicLong();
    return untilDeadline
        .map(
            event -> {
              sent.incrementAndGet();
              return event;
            })
        .concatLazy(Source.lazySource(() -> pastEvents(range, filter).drop(sent.get())));
  }

  /** Polls until this manager has caught up with the leader, then follows the swarm's events. */
  private Source<SwarmEvent, NotUsed> followWhenCaughtUp(
      Optional<Instant> since, Instant requestedAt) {
    return Source.tick(POLL_INTERVAL, POLL_INTERVAL, requestedAt)
        .mapMaterializedValue(ignored -> NotUsed.getInstance())
        .mapAsync(1, tick -> swarm.catchUp().handle((caughtUp, failure) -> failure == null))
        .filter(caughtUp -> caughtUp)
        .take(1)
        .flatMapConcat(caughtUp -> swarm.follow(since.or(() -> Optional.of(requestedAt))));
  }

  private static Source<ByteString, NotUsed> sorted(
      Source<ByteString, NotUsed> engineLines, Source<SwarmEvent, NotUsed> swarmEvents) {
    return engineLines
        .map(bytes -> new TimedLine(bytes, timeNano(bytes)))
        .mergeSorted(
            swarmEvents.map(event -> new TimedLine(event.jsonLine(), event.timeNano())),
            Comparator.comparingLong(TimedLine::timeNano))
        .map(TimedLine::bytes);
  }

  private static long timeNano(ByteString event) {
    try {
      JsonNode tree = Json.tree(event);
      return tree.path("timeNano").asLong();
    } catch (IOException malformed) {
      throw new UncheckedIOException("an event of the engine is no JSON", malformed);
    }
  }
}
