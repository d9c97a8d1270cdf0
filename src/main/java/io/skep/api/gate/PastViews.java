package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.AsOf;
import io.skep.audit.history.EventTimes;
import io.skep.state.Horizon;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Restores the swarm as it was at some moment, from the event log. */
public final class PastViews {
  /** A client's "now" may be this far ahead of the manager's. */
  private static final Duration AHEAD = Duration.ofSeconds(5);

  private PastViews() {}

  /** Returns the first event after which the state of the swarm is known. */
  public static long earliest(SwarmView now) {
    var cluster = now.cluster();
    return Math.max(now.horizon().index(), cluster == null ? 0 : cluster.createdIndex());
  }

  /**
   * Returns the view of a moment. Fails with {@link ApiException} 404 if there was no swarm then,
   * 400 if the moment has not come yet, and 410 if it is before the horizon of the retention.
   */
  static CompletionStage<SwarmView> at(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    return swarm
        .questions()
        .answer(Questions.Kind.PAST, request, () -> restored(swarm, moment, request));
  }

  /**
   * Returns the index of the last event at a moment; fails like {@link #at}, but never with 404.
   */
  static CompletionStage<Long> index(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    return swarm
        .questions()
        .answer(Questions.Kind.PAST, request, () -> found(swarm, moment, request.receivedAt()));
  }

  private static long found(ActiveSwarm swarm, AsOf moment, Instant now) {
    long last = swarm.view().current().index();
    Horizon horizon = swarm.view().current().horizon();
    return switch (moment) {
      case AsOf.Event(long given) when given > last ->
          throw new ApiException(
              400, "event %d does not exist yet (expected: at most %d)".formatted(given, last));
      case AsOf.Event(long given) -> given;
      case AsOf.Time(Instant time) when time.isAfter(now.plus(AHEAD)) ->
          throw new ApiException(400, "%s has not come yet (now: %s)".formatted(time, now));
      // The time of the horizon is when its event was stored, to the millisecond.
      case AsOf.Time(Instant time) ->
          Math.max(
              time.isBefore(horizon.time()) ? 0 : horizon.index(),
              EventTimes.lastUntil(after -> swarm.history().after(after, 1), last, time));
    };
  }

  private static SwarmView restored(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    long index = found(swarm, moment, request.receivedAt());
    // The index of a time before the horizon is only that of an event which was kept.
    String named =
        moment instanceof AsOf.Time(Instant time) ? "at " + time : "right after event " + index;
    LostHistory.requireKept(swarm.view().current(), index, named);
    SwarmView view =
        swarm
            .view()
            .at(
                index,
                after -> {
                  request.requireClient();
                  return swarm.history().after(after, SwarmHistory.PAGE);
                });
    LostHistory.requireKept(
        swarm.view().current(), index, named); // It may have moved on meanwhile.
    if (view.horizon().isAhead()) {
      throw new ApiException(503, "the retention is removing this moment from the history");
    }
    if (view.cluster() == null) {
      throw new ApiException(404, "there was no swarm at this moment");
    }
    return view;
  }
}
