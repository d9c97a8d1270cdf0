package io.skep.api.audit;

import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.Router;
import io.skep.api.subscription.SubscriptionRoutes;
import io.skep.audit.history.CloudEvents;
import io.skep.audit.history.EventFilter;
import io.skep.audit.history.EventTypes;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.SubscribedEvents;
import io.skep.entity.subscription.Subscription;
import io.skep.model.display.SecretMasking;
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
 * query flag {@code told} adds a readable summary to each event; {@code reveal} unmasks secrets.
 */
final class EventRoutes {
  /** The response header with the index of the last event scanned, whether it matched or not. */
  private static final String CURSOR_HEADER = "X-Skep-Cursor";

  private static final int DEFAULT_LIMIT = 100;

  private final ManagerGate gate;
  private final Supplier<AuditSource> audit;
  private final Executor diskExecutor;

  /** {@code audit} throws {@link ApiException} if this node is not a manager. */
  EventRoutes(ManagerGate gate, Supplier<AuditSource> audit, Executor diskExecutor) {
    this.gate = gate;
    this.audit = audit;
    this.diskExecutor = diskExecutor;
  }

  void addTo(Router.Builder routes) {
    routes
        // onThisNode: never forwarded to the leader
        .get("/skep/v1/events", gate.onThisNode(this::events))
        .get(SubscriptionRoutes.PATH + "/{id}/events", this::subscriptionEvents);
  }

  private CompletionStage<ApiResponse> events(ApiRequest request) {
    AuditSource source = audit.get().forRequest(request);
    Query query = request.query();
    Optional<String> requestId = query.value("request");
    EventRange range = EventRange.of(request, source.lastIndex().getAsLong());
    EventFilter filter =
        new EventFilter(
            new EventFilter.Query(
                query.value("service"),
                query.value("object"),
                query.value("principal"),
                Optional.empty(),
                Optional.empty(),
                requestId,
                category(query)),
            source.history());
    // The filter must see every event first, because it tracks which events caused which.
    Predicate<LoggedEvent> selector = filter.and(range).and(types(query));
    Optional<Long> after =
        lastEventId(request)
            .or(() -> query.value("after").map(this::parseIndex))
            .filter(index -> index > 0);
    boolean isPlainJson = !query.text("format").equals("cloudevents");
    return CompletableFuture.supplyAsync(
        () -> {
          // To find the effects of a request, scan from the start, so as not to miss the request.
          long sendAfter =
              after.orElseGet(() -> requestId.isPresent() ? 0 : range.startIndex(source));
          return respond(
              request,
              source,
              selector,
              requestId.isPresent() ? 0 : sendAfter,
              sendAfter,
              isPlainJson);
        },
        diskExecutor);
  }

  /** Resumes after {@code Last-Event-ID}, or else after the subscription's stored cursor. */
  private CompletionStage<ApiResponse> subscriptionEvents(ApiRequest request) {
    return lastEventId(request)
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> SubscriptionRoutes.cursor(gate, request))
        .thenCompose(
            after -> gate.onThisNode(each -> subscriptionEventsAfter(each, after)).handle(request));
  }

  private CompletionStage<ApiResponse> subscriptionEventsAfter(ApiRequest request, long after) {
    AuditSource source = audit.get().forRequest(request);
    Subscription subscription =
        SubscriptionRoutes.find(source.view().current(), request.variable("id")).value();
    Predicate<LoggedEvent> selector =
        new SubscribedEvents(subscription.spec().events(), source.history());
    return CompletableFuture.supplyAsync(
        () -> respond(request, source, selector, after, after, false), diskExecutor);
  }

  private ApiResponse respond(
      ApiRequest request,
      AuditSource source,
      Predicate<LoggedEvent> selector,
      long scanAfter, // events up to this log index are not even read
      long sendAfter,
      boolean isPlainJson) {
    EventStream stream =
        new EventStream(
            source,
            selector,
            new EventVisibility(
                ClientVisibility.of(request), source.history()::eventsOf, source.view()::current),
            diskExecutor);
    boolean asBatch = accepts(request, CloudEvents.BATCH_MEDIA_TYPE);
    if (request.query().flag("told")) {
      stream.withSummaries(scanAfter, SecretMasking.unlessRevealed(request.query().flag("reveal")));
    }
    if (!isPlainJson || asBatch) {
      stream.asCloudEvents(CloudEvents.of(source.view().current()));
    }
    return asBatch
        ? batchResponse(stream.batch(scanAfter, sendAfter, limit(request.query())))
        : ApiResponse.stream(
            200,
            Optional.of("text/event-stream"),
            stream.stream(scanAfter, sendAfter, request.query().flag("follow")));
  }

  private static ApiResponse batchResponse(EventStream.Batch batch) {
    return new ApiResponse(
            200,
            Optional.of(CloudEvents.BATCH_MEDIA_TYPE),
            List.of(),
            new ApiResponse.InMemory(Json.line(batch.events())))
        .with(CURSOR_HEADER, Long.toString(batch.last()));
  }

  private static boolean accepts(ApiRequest request, String type) {
    return request.headers().value("Accept").filter(accept -> accept.contains(type)).isPresent();
  }

  private int limit(Query query) {
    long maxEvents = gate.activeSwarm().limits().max(Limit.PAGE_EVENTS);
    String text = query.value("limit").orElse(Long.toString(Math.min(maxEvents, DEFAULT_LIMIT)));
    if (!text.matches("\\d{1,9}")
        || Integer.parseInt(text) < 1
        || Integer.parseInt(text) > maxEvents) {
      throw new ApiException(
          400,
          "limit: "
              + text
              + " (expected: a number from 1 to "
              + maxEvents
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

  private static EventFilter.Category category(Query query) {
    if (query.flag("refused")) {
      return EventFilter.Category.REFUSED;
    }
    // COMMANDS: the events that clients caused directly.
    return query.flag("commands") ? EventFilter.Category.COMMANDS : EventFilter.Category.ALL;
  }

  /** This header overrides {@code after}, because a browser reconnects with its original URL. */
  private Optional<Long> lastEventId(ApiRequest request) {
    return request.headers().value("Last-Event-ID").map(this::parseIndex);
  }

  private long parseIndex(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new ApiException(400, "after: " + text + " (expected: the index of an event)");
    }
    return Long.parseLong(text);
  }
}
