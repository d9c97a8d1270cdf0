package io.skep.api.audit;

import io.skep.api.gate.Gate;
import io.skep.api.gate.Sights;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.Router;
import io.skep.api.subscription.SubscriptionRoutes;
import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.EventFilter;
import io.skep.audit.history.EventSight;
import io.skep.audit.history.EventTypes;
import io.skep.audit.history.SubscribedEvents;
import io.skep.entity.subscription.Subscription;
import io.skep.model.display.Masking;
import io.skep.model.limit.Limit;
import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * {@code GET /skep/v1/events}, and the same for the events of a subscription. Responds with
 * server-sent events, or with a CloudEvents batch if the {@code Accept} header asks for one. The
 * query flag {@code told} adds a readable summary to each event.
 */
final class EventRoutes {
  /** The response header with the index of the last event scanned, whether it matched or not. */
  private static final String CURSOR = "X-Skep-Cursor";

  private static final int DEFAULT_LIMIT = 100;

  private final Gate gate;
  private final Supplier<Audit> swarm;
  private final Executor reader;

  /** Creates the routes; the supplier throws {@link ApiException} if this is not a manager. */
  EventRoutes(Gate gate, Supplier<Audit> swarm, Executor reader) {
    this.gate = gate;
    this.swarm = swarm;
    this.reader = reader;
  }

  void addTo(Router.Builder routes) {
    routes
        .get("/skep/v1/events", gate.viewing(this::events))
        .get(SubscriptionRoutes.PATH + "/{id}/events", this::subscribed);
  }

  private CompletionStage<ApiResponse> events(ApiRequest request) {
    Audit source = swarm.get().readFor(request);
    Query query = request.query();
    Optional<String> cause = query.value("request");
    EventRange range = EventRange.of(request, source.lastIndex().getAsLong());
    EventFilter filter =
        new EventFilter(
            new EventFilter.Query(
                query.value("service"),
                query.value("object"),
                query.value("principal"),
                Optional.empty(),
                Optional.empty(),
                cause,
                part(query)),
            source.history());
    // The filter must see every event first, because it tracks which events caused which.
    Predicate<LoggedEvent> wanted = filter.and(range).and(types(query));
    Optional<Long> after =
        lastSeen(request)
            .or(() -> query.value("after").map(this::after))
            .filter(index -> index > 0);
    boolean bare = !query.text("format").equals("cloudevents");
    return CompletableFuture.supplyAsync(
        () -> {
          // To find the effects of a request, scan from the start, so as not to miss the request.
          long first = after.orElseGet(() -> cause.isPresent() ? 0 : range.start(source));
          return answer(request, source, wanted, cause.isPresent() ? 0 : first, first, bare);
        },
        reader);
  }

  /** Resumes after {@code Last-Event-ID}, or else after the subscription's stored cursor. */
  private CompletionStage<ApiResponse> subscribed(ApiRequest request) {
    return lastSeen(request)
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> SubscriptionRoutes.cursor(gate, request))
        .thenCompose(after -> gate.viewing(each -> unread(each, after)).handle(request));
  }

  private CompletionStage<ApiResponse> unread(ApiRequest request, long after) {
    Audit source = swarm.get().readFor(request);
    Subscription subscription =
        SubscriptionRoutes.find(source.view().current(), request.variable("id")).value();
    Predicate<LoggedEvent> wanted =
        new SubscribedEvents(subscription.spec().events(), source.history());
    return CompletableFuture.supplyAsync(
        () -> answer(request, source, wanted, after, after, false), reader);
  }

  private ApiResponse answer(
      ApiRequest request,
      Audit source,
      Predicate<LoggedEvent> wanted,
      long start,
      long after,
      boolean bare) {
    EventStream stream =
        new EventStream(
            source, wanted, new EventSight(Sights.of(request), source.history()::eventsOf), reader);
    boolean asBatch = accepts(request, CloudEvents.BATCH);
    if (request.query().flag("told")) {
      stream.telling(start, Masking.unless(request.query().flag("reveal")));
    }
    if (!bare || asBatch) {
      stream.in(CloudEvents.of(source.view().current()));
    }
    return asBatch
        ? whole(stream.batch(start, after, limit(request.query())))
        : ApiResponse.stream(
            200,
            Optional.of("text/event-stream"),
            stream.from(start, after, request.query().flag("follow")));
  }

  private static ApiResponse whole(EventStream.Batch batch) {
    return new ApiResponse(
            200,
            Optional.of(CloudEvents.BATCH),
            List.of(),
            new ApiResponse.Whole(Json.line(batch.events())))
        .with(CURSOR, Long.toString(batch.last()));
  }

  private static boolean accepts(ApiRequest request, String type) {
    return request.headers().value("Accept").filter(accept -> accept.contains(type)).isPresent();
  }

  private int limit(Query query) {
    long most = gate.manager().limits().most(Limit.PAGE_EVENTS);
    String text = query.value("limit").orElse(Long.toString(Math.min(most, DEFAULT_LIMIT)));
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > most) {
      throw new ApiException(
          400,
          "limit: "
              + text
              + " (expected: a number from 1 to "
              + most
              + "; see the setting "
              + Limit.PAGE_EVENTS.setting()
              + ")");
    }
    return Integer.parseInt(text);
  }

  private static EventTypes types(Query query) {
    try {
      return EventTypes.of(query.all("type"));
    } catch (IllegalArgumentException unknown) {
      throw new ApiException(400, String.valueOf(unknown.getMessage()));
    }
  }

  private static EventFilter.Part part(Query query) {
    if (query.flag("refused")) {
      return EventFilter.Part.REFUSED;
    }
    return query.flag("commands") ? EventFilter.Part.COMMANDS : EventFilter.Part.ALL;
  }

  /** This header overrides {@code after}, because a browser reconnects with its original URL. */
  private Optional<Long> lastSeen(ApiRequest request) {
    return request.headers().value("Last-Event-ID").map(this::after);
  }

  private long after(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new ApiException(400, "after: " + text + " (expected: the index of an event)");
    }
    return Long.parseLong(text);
  }
}
