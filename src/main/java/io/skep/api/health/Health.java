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
 * sends real requests to them, because a dead engine or a lost majority shows only when it is used.
 */
public final class Health {
  public static final String OK = ComponentHealth.OK;

  /** Longer than requests wait for a leader, so that their error message arrives in time. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final String UNLOCK =
      "This manager is locked since its daemon started, and manages nothing: run \"docker swarm"
          + " unlock\" and give the unlock key (\"docker swarm unlock-key\" on another manager"
          + " shows it).";
  private static final String WAITS =
      "This node waits to join a swarm, but no manager lets it in: check that it reaches the"
          + " address it was given, or give up with \"docker swarm leave\".";
  private static final String BETWEEN =
      "This node is changing its role or its address: ask again in a few seconds.";
  private static final String START_MANAGERS =
      " Start the managers that are down and check that they reach each other. "
          + ManagerHints.ADVICE
          + " Only if they are gone for good: \"docker swarm init --force-new-cluster\" on one that is left. If instead"
          + " \"docker node ls\" works on another manager and lacks this one, it was removed: see"
          + " \"Replace a lost manager\" in docs/backup.md.";
  private static final String RPC = "rpc error: code = Unknown desc = ";

  private final SwarmLifecycle lifecycle;
  private final EngineProxy engineProxy;
  private final Supplier<Map<String, String>> inside;

  /**
   * Creates the checks for this daemon.
   *
   * @param inside the status of the daemon's internal components by name: {@link #OK} or a
   *     description
   */
  public Health(
      SwarmLifecycle lifecycle, EngineProxy engineProxy, Supplier<Map<String, String>> inside) {
    this.lifecycle = lifecycle;
    this.engineProxy = engineProxy;
    this.inside = inside;
  }

  /** All known problems, without sending requests; for {@code docker info}. */
  public List<String> troubles() {
    return noticed().values().stream().filter(words -> !words.equals(OK)).toList();
  }

  private SortedMap<String, String> noticed() {
    SortedMap<String, String> parts = new TreeMap<>(inside.get());
    String swarm = swarm();
    parts.put("swarm", swarm.equals(OK) ? seen() : swarm);
    return parts;
  }

  /**
   * The current status of each component: {@link #OK} or a description. Takes at most ten seconds;
   * never fails.
   */
  public CompletionStage<SortedMap<String, String>> parts() {
    SortedMap<String, String> parts = noticed();
    parts.put("api", OK);
    if (lifecycle.isReopening()) {
      parts.put("swarm", BETWEEN);
    }
    CompletableFuture<String> engineSays =
        inTime(
            engineProxy.get(ApiVersion.MINIMUM, "/_ping").thenApply(pong -> OK),
            "The Docker Engine takes connections, but does not answer: restart it.");
    CompletableFuture<String> leaderSays =
        lifecycle
            .manager()
            .map(this::leader)
            .orElseGet(() -> CompletableFuture.completedFuture(OK));
    return engineSays.thenCombine(
        leaderSays,
        (ofEngine, ofLeader) -> {
          parts.put("engine", ofEngine);
          if (lifecycle.manager().isPresent()) {
            parts.put("leader", ofLeader);
          }
          return parts;
        });
  }

  private static CompletableFuture<String> inTime(CompletionStage<String> answer, String silent) {
    return answer
        .exceptionally(Health::words)
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(silent, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static String words(Throwable failure) {
    Throwable why = Failures.unwrap(failure);
    return why instanceof ApiException refusal ? refusal.words() : String.valueOf(why);
  }

  /**
   * Checks that there is a leader with a majority. Needs a round trip, because a leader may have
   * been replaced without noticing.
   */
  private CompletableFuture<String> leader(ActiveSwarm swarm) {
    return inTime(
            swarm.leader().upToDate().thenApply(there -> OK),
            "The swarm's leader does not answer: see the log of its daemon.")
        .thenApply(
            says -> says.startsWith(RPC) ? says.substring(RPC.length()) + START_MANAGERS : says);
  }

  private String swarm() {
    LocalNodeStatus localNodeStatus = lifecycle.localStatus();
    return switch (lifecycle.state()) {
      case INACTIVE -> OK;
      case LOCKED -> UNLOCK;
      case PENDING -> localNodeStatus.error().isEmpty() ? waits() : localNodeStatus.error();
      case ACTIVE, ERROR ->
          !localNodeStatus.error().isEmpty()
              ? localNodeStatus.error()
              : localNodeStatus.node().isEmpty() ? BETWEEN : OK;
    };
  }

  private String waits() {
    return WAITS + lifecycle.joinObstacle().map(why -> " The last try: " + why).orElse("");
  }

  /** Checks whether the other managers consider this node down, which it cannot notice locally. */
  private String seen() {
    Optional<NodeId> self = lifecycle.node();
    return lifecycle
        .manager()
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
