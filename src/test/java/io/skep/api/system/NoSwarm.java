package io.skep.api.system;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.event.SwarmEvent;
import io.skep.api.event.SwarmEvents;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.http.ApiVersion;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** What the routes of the system know on a node that is in no swarm. */
public final class NoSwarm {
  private NoSwarm() {}

  /** An implementation for a node that is never in a swarm. */
  public static SwarmInfo info() {
    return new SwarmInfo() {
      @Override
      public CompletionStage<?> whenStateKnown() {
        return CompletableFuture.completedFuture(state());
      }

      @Override
      public LocalNodeState state() {
        return LocalNodeState.INACTIVE;
      }

      @Override
      public boolean controlAvailable() {
        return false;
      }

      @Override
      public CompletionStage<JsonNode> infoSection(ApiVersion version) {
        return CompletableFuture.completedFuture(SwarmInfo.inactive());
      }
    };
  }

  /** An implementation without any events. */
  public static SwarmEvents events() {
    return new SwarmEvents() {
      @Override
      public Source<SwarmEvent, NotUsed> pastEvents(Instant since, Instant until) {
        return Source.empty();
      }

      @Override
      public Source<SwarmEvent, NotUsed> follow(Optional<Instant> since) {
        return Source.never();
      }
    };
  }
}
