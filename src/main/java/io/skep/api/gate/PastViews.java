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

/**
 * Restores the swarm's state (a view) at a past moment from the event log. That works back to the
 * horizon: history retention has removed or archived the events before it.
 */
public final class PastViews {
  /** How far a requested time may be in the future, because the client's clock may be ahead. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

  private PastViews() {}

  public static long oldestRestorableIndex(SwarmView current) {
    var cluster = current.cluster();
    return Math.max(current.horizon().index(), cluster == null ? 0 : cluster.createdIndex());
  }

  /**
   * Returns the view at a moment. Fails with {@link ApiException} 404 if there was no swarm then,
   * 400 if the moment is in the future, and 410 if it is before the horizon.
   */
  static CompletionStage<SwarmView> at(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    return swarm
        .queryPools()
        .submit(QueryPools.Kind.PAST, request, () -> restore(swarm, moment, request));
  }

  /** Returns the index of the last event at a moment. Fails like {@link #at}, except for 404. */
  static CompletionStage<Long> index(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    return swarm
        .queryPools()
        .submit(
            QueryPools.Kind.PAST, request, () -> resolveIndex(swarm, moment, request.receivedAt()));
  }

  private static long resolveIndex(ActiveSwarm swarm, AsOf moment, Instant now) {
    long last = swarm.view().current().index();
    Horizon horizon = swarm.view().current().horizon();
    return switch (moment) {
      case AsOf.Event(long given) when given > last ->
          throw new ApiException(
              400, "event %d does not exist yet (expected: at most %d)".formatted(given, last));
      case AsOf.Event(long given) -> given;
      case AsOf.Time(Instant time) when time.isAfter(now.plus(MAX_CLOCK_SKEW)) ->
          throw new ApiException(400, "%s has not come yet (now: %s)".formatted(time, now));
      // A time at or after the horizon's time never resolves to an event before the horizon.
      case AsOf.Time(Instant time) ->
          Math.max(
              time.isBefore(horizon.time()) ? 0 : horizon.index(),
              EventTimes.lastIndexAt(after -> swarm.history().eventsAfter(after, 1), last, time));
    };
  }

  private static SwarmView restore(ActiveSwarm swarm, AsOf moment, ApiRequest request) {
    long index = resolveIndex(swarm, moment, request.receivedAt());
    // Errors quote the requested time, because before the horizon its index is only approximate.
    String momentText =
        moment instanceof AsOf.Time(Instant time) ? "at " + time : "right after event " + index;
    HistoryErrors.requireRetained(swarm.view().current(), index, momentText);
    SwarmView view =
        swarm
            .view()
            .at(
                index,
                after -> {
                  request.requireConnected();
                  return swarm.history().eventsAfter(after, SwarmHistory.PAGE_SIZE);
                });
    HistoryErrors.requireRetained(
        swarm.view().current(), index, momentText); // The horizon may have advanced.
    if (view.horizon().isAhead()) { // The view was built from incomplete events.
      throw new ApiException(503, "history retention is removing this moment");
    }
    if (view.cluster() == null) {
      throw new ApiException(404, "there was no swarm at this moment");
    }
    return view;
  }
}
