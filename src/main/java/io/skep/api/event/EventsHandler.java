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
 * {@code GET /events}: merges the events of the engine and of the swarm into one stream.
 *
 * <p>The request is sent to the engine first, so that invalid requests get the engine's error
 * message.
 */
public final class EventsHandler implements Handler {

  private static final ByteString NEWLINE = ByteString.fromString("\n");
  private static final int LONGEST_EVENT = 4 << 20;
  private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

  private final EngineProxy engineProxy;
  private final SwarmEvents swarm;
  private final Clock clock;

  public EventsHandler(EngineProxy engineProxy, SwarmEvents swarm, Clock clock) {
    this.engineProxy = engineProxy;
    this.swarm = swarm;
    this.clock = clock;
  }

  private record Line(ByteString bytes, long timeNano) {}

  @Override
  public CompletionStage<ApiResponse> handle(ApiRequest request) {
    String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
    return swarmsPart(request)
        .thenCompose(
            part ->
                engineProxy.stream(request.version(), "/events" + query)
                    .handle(
                        (stream, failure) ->
                            failure == null
                                ? merged(request, stream, part)
                                : withoutEngine(request, failure, part))
                    .thenCompose(answer -> answer));
  }

  /** The result of catching up with the leader: an exception, or null on success. */
  private record Part(Instant asked, @Nullable Throwable refusal) {}

  /** Waits for the swarm's view to catch up, unless only events of the engine are requested. */
  private CompletionStage<Part> swarmsPart(ApiRequest request) {
    Instant asked = clock.instant();
    return wantsSwarms(request)
        ? swarm.upToDate().handle((known, refusal) -> new Part(asked, refusal))
        : CompletableFuture.completedFuture(new Part(asked, null));
  }

  private static boolean wantsSwarms(ApiRequest request) {
    try {
      return !new SwarmEventFilter(request.filters(500)).neverSwarm();
    } catch (ApiException unreadable) {
      return false; // the engine will refuse the request
    }
  }

  private CompletionStage<ApiResponse> merged(ApiRequest request, EngineStream stream, Part part) {
    Source<ByteString, NotUsed> engines = stream.body();
    if (stream.head().status() != 200) {
      return CompletableFuture.completedFuture(
          ApiResponse.stream(
              stream.head().status(), stream.head().headers().value("Content-Type"), engines));
    }
    EventSpan span = EventSpan.of(request.query());
    SwarmEventFilter filter = new SwarmEventFilter(request.filters(500));
    EventForm form = form(request);
    VisibleEvents visible = new VisibleEvents(swarm.sight(request));
    Source<ByteString, NotUsed> lines =
        visible
            .ofEngine(
                engines.via(Framing.delimiter(NEWLINE, LONGEST_EVENT, FramingTruncation.ALLOW)))
            .map(line -> form.engines(line.concat(NEWLINE)));
    Instant now = clock.instant();
    if (span.isPast(now) && part.refusal() != null) {
      return CompletableFuture.failedStage(part.refusal());
    }
    Source<ByteString, NotUsed> all =
        span.isPast(now)
            ? sorted(lines, visible.ofSwarm(past(span, filter)))
            : lines.merge(
                visible.ofSwarm(live(span, filter, now, part)).map(SwarmEvent::line), false);
    return CompletableFuture.completedFuture(answer(form, all));
  }

  private EventForm form(ApiRequest request) {
    return EventForm.of(
        request.headers(), engineProxy.meantBy(request), engineProxy.facts().apiVersion());
  }

  private static ApiResponse answer(EventForm form, Source<ByteString, NotUsed> lines) {
    return ApiResponse.stream(200, Optional.of(form.contentType()), lines.map(form::written));
  }

  /** If the engine is down, clients that want only swarm events still get them. */
  private CompletionStage<ApiResponse> withoutEngine(
      ApiRequest request, Throwable failure, Part part) {
    SwarmEventFilter filter = new SwarmEventFilter(request.filters(500));
    if (!filter.onlySwarm()) {
      return CompletableFuture.failedStage(failure);
    }
    EventSpan span = EventSpan.of(request.query());
    Instant now = clock.instant();
    if (span.isPast(now) && part.refusal() != null) {
      return CompletableFuture.failedStage(part.refusal());
    }
    Source<SwarmEvent, NotUsed> events =
        new VisibleEvents(swarm.sight(request))
            .ofSwarm(span.isPast(now) ? past(span, filter) : live(span, filter, now, part));
    return CompletableFuture.completedFuture(answer(form(request), events.map(SwarmEvent::line)));
  }

  private Source<SwarmEvent, NotUsed> past(EventSpan span, SwarmEventFilter filter) {
    return swarm
        .past(span.since().orElse(Instant.EPOCH), span.until().orElseThrow())
        .filter(filter::includes);
  }

  private Source<SwarmEvent, NotUsed> live(
      EventSpan span, SwarmEventFilter filter, Instant now, Part part) {
    Optional<Instant> since =
        span.since()
            .or(() -> span.until().isPresent() ? Optional.of(Instant.EPOCH) : Optional.empty());
    Source<SwarmEvent, NotUsed> events =
        (part.refusal() == null ? swarm.following(since) : followingLater(since, part.asked()))
            .filter(filter::includes);
    if (span.until().isEmpty()) {
      return events;
    }
    Source<SwarmEvent, NotUsed> inTime =
        events.takeWithin(Duration.between(now, span.until().get()));
    if (part.refusal() != null) {
      return inTime;
    }
    // The timeout may fire while the log is still being read, so append the events that it cut off.
    AtomicLong sent = new AtomicLong();
    return inTime
        .map(
            event -> {
              sent.incrementAndGet();
              return event;
            })
        .concatLazy(Source.lazySource(() -> past(span, filter).drop(sent.get())));
  }

  /** Polls until this manager has caught up, then follows the swarm's events. */
  private Source<SwarmEvent, NotUsed> followingLater(Optional<Instant> since, Instant asked) {
    return Source.tick(LOOK_AGAIN, LOOK_AGAIN, asked)
        .mapMaterializedValue(ignored -> NotUsed.getInstance())
        .mapAsync(1, from -> swarm.upToDate().handle((known, refusal) -> refusal == null))
        .filter(known -> known)
        .take(1)
        .flatMapConcat(known -> swarm.following(since.or(() -> Optional.of(asked))));
  }

  private static Source<ByteString, NotUsed> sorted(
      Source<ByteString, NotUsed> engines, Source<SwarmEvent, NotUsed> swarms) {
    return engines
        .map(bytes -> new Line(bytes, timeNano(bytes)))
        .mergeSorted(
            swarms.map(event -> new Line(event.line(), event.timeNano())),
            Comparator.comparingLong(Line::timeNano))
        .map(Line::bytes);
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
