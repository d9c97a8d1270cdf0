package io.skep.api.whatif;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.AsOf;
import io.skep.api.http.Router;
import io.skep.state.SwarmView;
import io.skep.whatif.RecordedTime;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * {@code POST /skep/v1/what-if}: replays recorded history with other nodes or service specs, and
 * reports what would have been different. Nothing is written.
 *
 * <p>The response is a stream of server-sent events: progress, then the report or an error. The
 * simulation stops when the client disconnects.
 */
public final class WhatIfRoutes {
  private final Gate gate;
  private final Executor reader;

  public WhatIfRoutes(Gate gate, Executor reader) {
    this.gate = gate;
    this.reader = reader;
  }

  public Router.Builder addTo(Router.Builder routes) {
    return routes.post("/skep/v1/what-if", gate.viewing(this::answer));
  }

  private CompletionStage<ApiResponse> answer(ApiRequest request) {
    Question question = new Question(request.json());
    AsOf from = question.from();
    return gate.index(from, request)
        .thenCombine(
            gate.start(from, request),
            (asked, start) -> asked < start.index() ? new AsOf.Event(start.index()) : from)
        .thenCompose(known -> answer(request, question, known));
  }

  private CompletionStage<ApiResponse> answer(ApiRequest request, Question question, AsOf from) {
    ActiveSwarm swarm = gate.manager();
    Optional<AsOf> to = question.to();
    SwarmView now = swarm.view().current();
    return gate.view(from, request)
        .thenCombineAsync(
            to.map(moment -> gate.index(moment, request))
                .orElseGet(() -> CompletableFuture.completedStage(now.index())),
            (start, last) -> {
              RecordedTime time =
                  new RecordedTime(
                      start,
                      time(swarm, from),
                      to.map(moment -> time(swarm, moment)).orElse(request.receivedAt()),
                      swarm
                          .history()
                          .from(start.index())
                          .takeWhile(event -> event.index() <= last)
                          .iterator());
              if (!time.start().isBefore(time.end())) {
                throw new ApiException(
                    400, "to: %s (expected: after %s)".formatted(time.end(), time.start()));
              }
              return ApiResponse.stream(
                  200,
                  Optional.of("text/event-stream"),
                  WhatIfWork.start(
                          time,
                          question.changes(start, now, request.version(), swarm.limits()),
                          swarm.limits())
                      .progress());
            },
            reader);
  }

  private static Instant time(ActiveSwarm swarm, AsOf moment) {
    return switch (moment) {
      case AsOf.Time(Instant time) -> time;
      case AsOf.Event(long index) ->
          swarm.history().after(Math.max(0, index - 1), 1).getFirst().recorded().meta().time();
    };
  }
}
