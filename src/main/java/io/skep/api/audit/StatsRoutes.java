package io.skep.api.audit;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Kind;
import io.skep.api.gate.ClientVisibility;
import io.skep.api.gate.HistoryLookup;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.NamedObject;
import io.skep.audit.stats.Period;
import io.skep.audit.stats.ServiceWeek;
import io.skep.model.EntityKind;
import io.skep.model.input.When;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.Horizon;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /skep/v1/stats}: availability, restarts and updates of services, by week. The
 * "horizon" is the point from which the event history is complete; nothing earlier is counted.
 */
public final class StatsRoutes {
  /** Rounded out to whole weeks, this covers the current week and the three before it. */
  private static final Duration DEFAULT_PERIOD = Duration.ofDays(21);

  /** How far a client's clock may be ahead of this manager's. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

  private static final int MAX_QUEUED_QUERIES = 16;

  /**
   * Runs one query at a time on a platform thread: scanning a long log is CPU-bound, and a virtual
   * thread that never blocks would starve the others.
   */
  private static final ExecutorService QUERY_EXECUTOR =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_QUEUED_QUERIES),
          Thread.ofPlatform().daemon().name("stats").factory());

  private final ManagerGate gate; // refuses requests unless this is an up-to-date manager
  private final Supplier<Optional<AuditSource>> audit; // the event history; empty without a swarm

  public StatsRoutes(SwarmLifecycle lifecycle, Supplier<Optional<AuditSource>> audit) {
    this.gate = new ManagerGate(lifecycle);
    this.audit = audit;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes.get("/skep/v1/stats", gate.onThisNode(this::stats));
  }

  private CompletionStage<ApiResponse> stats(ApiRequest request) {
    AuditSource source = audit.get().orElseThrow(gate::notManagerError);
    EventRange range = EventRange.of(request, source.lastIndex().getAsLong());
    EventVisibility visibility = ClientVisibility.of(request, gate.activeSwarm());
    request.requireConnected(); // The first call also starts watching for a disconnect.
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            request.requireConnected();
            AuditSource cancellable = source.forRequest(request);
            return read(
                cancellable,
                period(cancellable, range, request.receivedAt()),
                request
                    .query()
                    .value("service")
                    .map(nameOrId -> resolveService(cancellable, visibility, nameOrId)),
                spec -> visibility.permissions().canSeeObject(Kind.SERVICE, spec.labels()));
          },
          QUERY_EXECUTOR);
    } catch (RejectedExecutionException busy) {
      throw new ApiException(
          503, MAX_QUEUED_QUERIES + " other requests for statistics are waiting");
    }
  }

  private static Period period(AuditSource source, EventRange range, Instant now) {
    Instant until =
        range
            .until()
            .flatMap(when -> time(source, when, When.Time::last))
            .filter(now::isAfter)
            .orElse(now);
    Instant since =
        range
            .since()
            .map(when -> time(source, when, When.Time::first).orElse(now))
            .orElse(until.minus(DEFAULT_PERIOD));
    if (since.isAfter(until.plus(MAX_CLOCK_SKEW))) {
      throw new ApiException(400, "since: %s (expected: a time before %s)".formatted(since, until));
    }
    return Period.of(since.isAfter(until) ? until : since, until, now);
  }

  /** Converts a time or an event index to an instant; empty if the event does not exist yet. */
  private static Optional<Instant> time(
      AuditSource source, When when, Function<When.Time, Instant> firstOrLast) {
    return switch (when) {
      case When.Time time -> Optional.of(firstOrLast.apply(time));
      case When.Event(long index) ->
          source.history().get(Math.max(1, index)).map(event -> event.recorded().meta().time());
    };
  }

  /** Expands an ID prefix. A name is not resolved: it selects every service that has had it. */
  private static String resolveService(
      AuditSource source, EventVisibility visibility, String nameOrId) {
    return new HistoryLookup(
            source.history(), source.view().current(), visibility::canSeeAnyEventOf)
        .find(List.of(EntityKind.SERVICE), nameOrId)
        .filter(found -> !found.name().equals(nameOrId))
        .map(NamedObject::id)
        .orElse(nameOrId);
  }

  private static ApiResponse read(
      AuditSource source,
      Period requested,
      Optional<String> service,
      Predicate<ServiceSpec> visible) {
    Horizon horizon = source.view().current().horizon();
    Period period = requested.completePart(horizon);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("from", period.start().toString()).put("to", period.end().toString());
    if (!period.equals(requested)) {
      json.put("horizon", horizon.time().toString());
    }
    ArrayNode weeks = json.putArray("weeks");
    if (period.start().isBefore(period.end())) {
      period
          .read(source.history(), source.view(), service, visible)
          .forEach(week -> weeks.add(weekJson(week)));
    }
    return ApiResponse.json(200, json);
  }

  static ObjectNode weekJson(ServiceWeek week) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("service", week.service());
    json.put("week", week.monday().format(DateTimeFormatter.ISO_WEEK_DATE).substring(0, 8));
    json.put("wantedSeconds", seconds(week.wanted())); // at least one task should have run
    json.put("availableSeconds", seconds(week.available())); // at least one task ran
    json.put("completeSeconds", seconds(week.complete())); // all desired tasks ran
    if (week.wanted().isPositive()) {
      json.put("availability", seconds(week.available()) / seconds(week.wanted()));
      json.put("completeness", seconds(week.complete()) / seconds(week.wanted()));
    }
    json.put("restarts", week.restarts());
    json.put("updates", week.updates()).put("failedUpdates", week.failedUpdates());
    json.put("recoveries", week.recoveries());
    put(json, "medianRecoverySeconds", week.medianRecovery());
    put(json, "longestRecoverySeconds", week.longestRecovery());
    if (week.failingSince() != null) {
      json.put("failingSince", week.failingSince().toString());
    }
    return json;
  }

  private static void put(ObjectNode json, String field, @Nullable Duration duration) {
    if (duration != null) {
      json.put(field, seconds(duration));
    }
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
