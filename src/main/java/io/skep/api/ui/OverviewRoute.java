package io.skep.api.ui;

import io.skep.access.Rights;
import io.skep.api.access.Identities;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.json.JsonResponses;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /skep/v1/overview}: the dashboard's summary of services, tasks and nodes, and with
 * {@code follow} its changes as server-sent events. Changes are batched for 100 times as long as
 * the last overview took to compute, but for one to three seconds. Without clients, nothing is
 * computed.
 */
public final class OverviewRoute {
  private static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int IDLE_TO_COMPUTE_RATIO = 100;
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  private record ClientState(Overview overview, Rights rights) {}

  private @Nullable Feed feed;
  private final ManagerGate gate;
  private final Identities identities;
  private final Executor executor;

  public OverviewRoute(ManagerGate gate, Identities identities, Executor executor) {
    this.gate = gate;
    this.identities = identities;
    this.executor = executor;
  }

  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/overview", gate.onThisNode(gate.withView(this::respond)));
  }

  private CompletionStage<ApiResponse> respond(ApiRequest request, Supplier<SwarmView> view) {
    Rights rights = identities.rights(request.principal()); // which rows the client may see
    // A single response without "follow", or for a past moment (AsOf).
    if (!request.query().flag("follow")
        || AsOf.of(request.query(), request.headers()).isPresent()) {
      return gate.activeSwarm()
          .queryPools()
          .submit(
              QueryPools.Kind.OVERVIEWS,
              request,
              () ->
                  JsonResponses.one(
                      fullJson(request, view.get(), rights).getBytes(StandardCharsets.UTF_8)));
    }
    ActiveSwarm swarm = gate.activeSwarm();
    Feed changes = feed(swarm.view());
    long minIndex = view.get().index();
    Source<ByteString, ?> messages =
        Source.unfoldAsync(
            new ClientState(Overview.EMPTY, rights),
            sent ->
                changes
                    .nextAfter(sent.overview(), minIndex)
                    .thenApply(
                        next -> {
                          Rights currentRights = identities.rights(request.principal());
                          String json =
                              next.changesSince(
                                  currentRights.equals(sent.rights())
                                      ? sent.overview()
                                      : Overview.EMPTY,
                                  currentRights,
                                  Instant.now());
                          return Optional.of(
                              Pair.create(new ClientState(next, currentRights), message(json)));
                        }));
    return CompletableFuture.completedFuture(
        ApiResponse.stream(
            200,
            Optional.of("text/event-stream"),
            messages.keepAlive(
                KEEP_ALIVE_INTERVAL,
                () ->
                    message(
                        Json.object()
                            .put("stale", swarm.leader().staleReason().orElse(""))
                            .toString()))));
  }

  private String fullJson(ApiRequest request, SwarmView view, Rights rights) {
    return Overview.EMPTY
        .next(view, gate.effectiveTime(request, view))
        .changesSince(Overview.EMPTY, rights, null);
  }

  private static ByteString message(String json) {
    return ByteString.fromString("data: " + json + "\n\n");
  }

  private synchronized Feed feed(LiveView live) {
    if (feed == null || !feed.live.equals(live)) {
      feed = new Feed(live);
    }
    return feed;
  }

  /** Computes each overview once for all clients, when the first one waits for it. */
  private final class Feed {
    private final LiveView live;
    private Overview latest = Overview.EMPTY;
    private long notBefore = System.nanoTime();
    private @Nullable CompletionStage<Overview> pending;

    Feed(LiveView live) {
      this.live = live;
    }

    /** Returns an overview newer than {@code seen} that includes the event with this index. */
    synchronized CompletionStage<Overview> nextAfter(Overview seen, long index) {
      if (latest.sequenceNr() > seen.sequenceNr()
          && latest.view().index() >= index
          && Instant.now().isBefore(latest.validUntil())) {
        return CompletableFuture.completedFuture(latest);
      }
      if (pending == null) {
        Executor delayed =
            CompletableFuture.delayedExecutor(
                notBefore - System.nanoTime(), TimeUnit.NANOSECONDS, executor);
        Overview previous = latest;
        pending =
            CompletableFuture.supplyAsync(() -> previous, delayed)
                .thenCompose(this::whenOutdated)
                .thenApplyAsync(reached -> advance(previous), executor);
      }
      return pending.thenCompose(
          next ->
              next.view().index() >= index
                  ? CompletableFuture.completedFuture(next)
                  : nextAfter(seen, index));
    }

    /** Completes at the next event, or when the passing of time may change a service's health. */
    private CompletionStage<SwarmView> whenOutdated(Overview overview) {
      CompletableFuture<SwarmView> next =
          live.whenReached(overview.view().index() + 1).toCompletableFuture().copy();
      Instant until = overview.validUntil();
      return until.equals(Instant.MAX)
          ? next
          : next.completeOnTimeout(
              overview.view(),
              Duration.between(Instant.now(), until).toMillis() + 1,
              TimeUnit.MILLISECONDS);
    }

    private Overview advance(Overview previous) {
      long start = System.nanoTime();
      Overview next = previous.next(live.current(), Instant.now());
      long end = System.nanoTime();
      synchronized (this) {
        latest = next;
        pending = null;
        notBefore =
            end
                + Math.clamp(
                    IDLE_TO_COMPUTE_RATIO * (end - start),
                    MIN_INTERVAL_NANOS,
                    3 * MIN_INTERVAL_NANOS);
      }
      return next;
    }
  }
}
