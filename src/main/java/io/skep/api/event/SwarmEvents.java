package io.skep.api.event;

import io.skep.api.gate.ClientVisibility;
import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventVisibility;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** The swarm's events for {@code docker events}: all on a manager, none on a worker. */
public interface SwarmEvents {

  /**
   * Completes once this node has all earlier changes, so that {@link #follow} does not show them as
   * new. Fails with {@link io.skep.api.http.ApiException} if there is no leader for some time.
   */
  default CompletionStage<Void> catchUp() {
    return CompletableFuture.completedStage(null);
  }

  /** Returns a finite stream of the events in a time span, bounds included, oldest first. */
  Source<SwarmEvent, NotUsed> pastEvents(Instant since, Instant until);

  /** Returns an endless stream of events, in order, each once: from {@code since}, or from now. */
  Source<SwarmEvent, NotUsed> follow(Optional<Instant> since);

  /** Returns the filter for the events that the request's client may see. */
  default EventVisibility visibility(ApiRequest request) {
    // By default, the filter has no past events to look up for any entity.
    return new EventVisibility(
        ClientVisibility.of(request), id -> EntityEvents.of(List.of()), SwarmView::empty);
  }
}
