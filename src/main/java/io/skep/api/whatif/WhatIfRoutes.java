package io.skep.api.whatif;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.state.SwarmView;
import io.skep.whatif.RecordedPeriod;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * {@code POST /skep/v1/what-if}: replays recorded history with other nodes or service specs, and
 * reports what would have been different. Nothing is written. A view is the swarm's state at a
 * moment ({@link AsOf}: a time or an event index); the gate gives access to this manager's views.
 *
 * <p>The response is a stream of server-sent events: progress, then the report or an error. The
 * simulation stops when the client disconnects.
 */
public record WhatIfRoutes(ManagerGate gate, Executor diskReadExecutor) {
  public Router.Builder addTo(Router.Builder routes) {
    return routes.post("/skep/v1/what-if", gate.onThisNode(this::simulate));
  }

  private CompletionStage<ApiResponse> simulate(ApiRequest request) {
    WhatIfRequest body = new WhatIfRequest(request.json());
    AsOf from = body.from();
    // If the requested start is older than the retained history, start at the oldest view.
    return gate.index(from, request)
        .thenCombine(
            gate.viewOrOldest(from, request),
            (requestedIndex, start) ->
                requestedIndex < start.index() ? new AsOf.Event(start.index()) : from)
        .thenCompose(clampedFrom -> simulate(request, body, clampedFrom));
  }

  private CompletionStage<ApiResponse> simulate(ApiRequest request, WhatIfRequest body, AsOf from) {
    ActiveSwarm swarm = gate.activeSwarm();
    Optional<AsOf> to = body.to();
    SwarmView currentView = swarm.view().current();
    return gate.view(from, request)
        .thenCombineAsync(
            to.map(moment -> gate.index(moment, request))
                .orElseGet(() -> CompletableFuture.completedStage(currentView.index())),
            (start, lastIndex) -> {
              RecordedPeriod period =
                  new RecordedPeriod(
                      start,
                      timeOf(swarm, from),
                      to.map(moment -> timeOf(swarm, moment)).orElse(request.receivedAt()),
                      swarm
                          .history()
                          .streamAfter(start.index())
                          .takeWhile(event -> event.index() <= lastIndex)
                          .iterator());
              if (!period.start().isBefore(period.end())) {
                throw new ApiException(
                    400, "to: %s (expected: after %s)".formatted(period.end(), period.start()));
              }
              return ApiResponse.stream(
                  200,
                  Optional.of("text/event-stream"),
                  WhatIfRun.start(
                          period,
                          body.changes(start, currentView, request.version(), swarm.limits()),
                          swarm.limits())
                      .progress());
            },
            diskReadExecutor);
  }

  private static Instant timeOf(ActiveSwarm swarm, AsOf moment) {
    return switch (moment) {
      case AsOf.Time(Instant time) -> time;
      case AsOf.Event(long index) ->
          swarm
              .history()
              .eventsAfter(Math.max(0, index - 1), 1)
              .getFirst()
              .recorded()
              .meta()
              .time();
    };
  }
}
