package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.HostCheck;
import io.skep.agent.task.AgentEvent;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects this node's conditions, the problems that its heartbeats report: an unavailable Docker
 * Engine, a leader that this node rejects, and those that a check of the host finds, such as a full
 * disk. Not thread-safe; used only by the agent, the actor that runs this node's tasks.
 */
final class OwnConditions {
  private static final Logger LOG = LoggerFactory.getLogger(OwnConditions.class);
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  private final ActorContext<AgentMessage> context;
  private final EngineCalls blockingCalls;
  private final HostCheck hostCheck;

  private Optional<NodeCondition> engineCondition = Optional.empty();
  private Optional<NodeCondition> leaderCondition = Optional.empty();
  private List<NodeCondition> hostConditions = List.of();
  private List<NodeCondition> all = List.of();
  private boolean isChecking;
  private boolean isPastEngineGrace;

  OwnConditions(
      ActorContext<AgentMessage> context, EngineCalls blockingCalls, HostCheck hostCheck) {
    this.context = context;
    this.blockingCalls = blockingCalls;
    this.hostCheck = hostCheck;
  }

  List<NodeCondition> all() {
    return all;
  }

  /** Starts a check of the host, unless the previous one is still blocked, say on a slow disk. */
  void checkHost() {
    if (!isChecking) {
      isChecking = true;
      List<NodeCondition> previous = hostConditions;
      context.pipeToSelf(
          blockingCalls.runWithoutTimeout(hostCheck::findConditions),
          (found, failure) -> {
            if (failure != null) {
              LOG.debug("the check of this host has failed", failure);
            }
            return new AgentEvent.HostChecked(failure == null ? found : previous);
          });
    }
  }

  void setHostConditions(List<NodeCondition> found) {
    isChecking = false;
    hostConditions = found;
    recompute();
  }

  void setEngineCondition(Optional<NodeCondition> found) {
    engineCondition = found;
    isPastEngineGrace &= found.isPresent();
    recompute();
  }

  void setOutdatedLeader(Optional<NodeCondition> found) {
    if (!found.equals(leaderCondition)) {
      leaderCondition = found;
      hostCheck.onLeaderRejected(found);
      recompute();
    }
  }

  boolean isEngineDown() {
    return engineCondition.isPresent();
  }

  void endEngineGrace() {
    isPastEngineGrace = isEngineDown();
  }

  /** Whether the Docker Engine has been unavailable for longer than its grace period. */
  boolean isPastEngineGrace() {
    return isPastEngineGrace;
  }

  /** Recomputes the list and logs changes. Omits network failures while the engine is down. */
  private void recompute() {
    List<NodeCondition> previous = all;
    Stream<NodeCondition> others =
        hostConditions.stream()
            .filter(
                each -> !isEngineDown() || !NodeCondition.Type.NETWORK_UNAVAILABLE.is(each.type()));
    all =
        Stream.of(engineCondition.stream(), others, leaderCondition.stream())
            .flatMap(each -> each)
            .toList();
    missingFrom(previous, all).forEach(each -> LOG.warn("{}: {}", each.summary(), each.message()));
    missingFrom(all, previous).forEach(each -> LOG.info("{}: this has ended", each.summary()));
  }

  private static Stream<NodeCondition> missingFrom(
      List<NodeCondition> baseline, List<NodeCondition> candidates) {
    return candidates.stream()
        .filter(each -> baseline.stream().noneMatch(other -> other.type().equals(each.type())));
  }
}
