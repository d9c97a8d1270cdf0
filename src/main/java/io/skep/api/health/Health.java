package io.skep.api.health;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.proxy.EngineProxy;
import io.skep.diagnosis.health.ComponentHealth;
import io.skep.entity.node.NodeState;
import io.skep.model.Failures;
import io.skep.model.NodeId;
import io.skep.node.ManagerHints;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks all components that this node depends on, and describes what is wrong and what to do. It
 * sends real requests, because a dead Docker Engine or a lost majority shows only when it is used.
 */
public final class Health {
  public static final String OK = ComponentHealth.OK;

  /** Longer than an API request waits for a leader, so that a check gets that request's error. */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

  private static final String LOCKED_MESSAGE =
      "This manager is locked since its daemon started, and manages nothing: run \"docker swarm"
          + " unlock\" and give the unlock key (\"docker swarm unlock-key\" on another manager"
          + " shows it).";
  private static final String JOINING_MESSAGE =
      "This node waits to join a swarm, but no manager lets it in: check that it reaches the"
          + " address it was given, or give up with \"docker swarm leave\".";
  private static final String RESTARTING_MESSAGE =
      "This node is changing its role or its address: ask again in a few seconds.";
  private static final String NO_QUORUM_ADVICE =
      " Start the managers that are down and check that they reach each other. "
          + ManagerHints.ADVICE
          + " Only if they are gone for good: \"docker swarm init --force-new-cluster\" on one that is left. If instead"
          + " \"docker node ls\" works on another manager and lacks this one, it was removed: see"
          + " \"Replace a lost manager\" in docs/backup.md.";
  private static final String RPC_ERROR_PREFIX = "rpc error: code = Unknown desc = ";

  private final SwarmLifecycle lifecycle;
  private final EngineProxy engineProxy;
  private final Supplier<Map<String, String>> internalStatus;

  /** {@code internalStatus} maps this daemon's components to {@link #OK} or their problem. */
  public Health(
      SwarmLifecycle lifecycle,
      EngineProxy engineProxy,
      Supplier<Map<String, String>> internalStatus) {
    this.lifecycle = lifecycle;
    this.engineProxy = engineProxy;
    this.internalStatus = internalStatus;
  }

  /** Returns all known problems, without sending requests; for {@code docker info}. */
  public List<String> knownProblems() {
    return knownStatuses().values().stream().filter(message -> !message.equals(OK)).toList();
  }

  private SortedMap<String, String> knownStatuses() {
    SortedMap<String, String> statuses = new TreeMap<>(internalStatus.get());
    String swarm = membershipStatus();
    statuses.put("swarm", swarm.equals(OK) ? statusSeenByManagers() : swarm);
    return statuses;
  }

  /** Returns {@link #OK} or a problem for each component, within ten seconds. Never fails. */
  public CompletionStage<SortedMap<String, String>> checkComponents() {
    SortedMap<String, String> statuses = knownStatuses();
    statuses.put("api", OK);
    if (lifecycle.isRestarting()) {
      statuses.put("swarm", RESTARTING_MESSAGE);
    }
    CompletableFuture<String> engineCheck =
        withTimeout(
            engineProxy.get(ApiVersion.MINIMUM, "/_ping").thenApply(pong -> OK),
            "The Docker Engine takes connections, but does not answer: restart it.");
    CompletableFuture<String> leaderCheck =
        lifecycle
            .activeSwarm()
            .map(this::checkLeader)
            .orElseGet(() -> CompletableFuture.completedFuture(OK));
    return engineCheck.thenCombine(
        leaderCheck,
        (engineStatus, leaderStatus) -> {
          statuses.put("engine", engineStatus);
          if (lifecycle.activeSwarm().isPresent()) {
            statuses.put("leader", leaderStatus);
          }
          return statuses;
        });
  }

  private static CompletableFuture<String> withTimeout(
      CompletionStage<String> check, String timeoutMessage) {
    return check
        .exceptionally(Health::messageOf)
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(timeoutMessage, CHECK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static String messageOf(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof ApiException refusal ? refusal.message() : String.valueOf(cause);
  }

  /** Checks for a leader with a majority by a round trip, as a deposed leader may not know it. */
  private CompletableFuture<String> checkLeader(ActiveSwarm swarm) {
    return withTimeout(
            swarm.leader().upToDate().thenApply(ignored -> OK),
            "The swarm's leader does not answer: see the log of its daemon.")
        .thenApply(
            result ->
                result.startsWith(RPC_ERROR_PREFIX)
                    ? result.substring(RPC_ERROR_PREFIX.length()) + NO_QUORUM_ADVICE
                    : result);
  }

  private String membershipStatus() {
    LocalNodeStatus localNodeStatus = lifecycle.localStatus();
    return switch (lifecycle.state()) {
      case INACTIVE -> OK;
      case LOCKED -> LOCKED_MESSAGE;
      case PENDING ->
          localNodeStatus.error().isEmpty() ? joiningMessage() : localNodeStatus.error();
      case ACTIVE, ERROR ->
          !localNodeStatus.error().isEmpty()
              ? localNodeStatus.error()
              : localNodeStatus.node().isEmpty() ? RESTARTING_MESSAGE : OK;
    };
  }

  private String joiningMessage() {
    return JOINING_MESSAGE + lifecycle.joinProblem().map(why -> " The last try: " + why).orElse("");
  }

  /** Checks whether the other managers consider this node down, which it cannot notice locally. */
  private String statusSeenByManagers() {
    Optional<NodeId> self = lifecycle.localNodeId();
    return lifecycle
        .activeSwarm()
        .flatMap(swarm -> self.flatMap(id -> swarm.view().current().node(id)))
        .map(node -> node.value().status())
        .filter(status -> NodeState.DOWN.is(status.state()))
        .map(
            status ->
                "The swarm counts this node as down and runs its tasks elsewhere ("
                    + status.message()
                    + "): check that the other managers reach it.")
        .orElse(OK);
  }
}
