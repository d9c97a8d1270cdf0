package io.skep.diagnosis.health;

import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.conditions.ExaminedManager;
import io.skep.diagnosis.conditions.ExaminedNode;
import io.skep.diagnosis.conditions.HostConditions;
import io.skep.entity.node.Node;
import io.skep.leader.DutyStatus;
import io.skep.leader.WrongClocks;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The health of the Skep daemon's components, each either "ok" or an error message. */
public final class ComponentHealth {
  public static final String OK = "ok";

  /** How long a demotion may take before it is reported; it usually takes under a second. */
  private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(30);

  private ComponentHealth() {}

  /** The health of each component by name; empty if this node is not in a swarm. */
  public static Map<String, String> of(Optional<? extends ExaminedNode> node, Instant now) {
    Map<String, String> components = new TreeMap<>();
    node.ifPresent(
        swarmNode -> {
          Stream.of("certificate", "clock", "disk")
              .forEach(component -> components.put(component, OK));
          for (NodeCondition condition : HostConditions.of(swarmNode, now)) {
            condition
                .knownType()
                .flatMap(ComponentHealth::component)
                .ifPresent(component -> components.put(component, condition.message()));
          }
          swarmNode
              .asManager()
              .ifPresent(
                  manager -> {
                    components.put("clock", clocks(swarmNode));
                    components.put("journal", journal(manager));
                    // the signatures over the event log
                    components.put("proof", logSigning(manager));
                    components.put("managers", managers(manager.view(), now));
                    components.put("replay", manager.replayMismatch().orElse(OK)); // state vs. log
                    manager
                        .elections()
                        .problem(now)
                        .ifPresent(message -> components.put("elections", message));
                    // Duties are the leader's background jobs.
                    DutyStatus.failureWarning(manager.duties())
                        .ifPresent(message -> components.put("duties", message));
                    ManagerProblems.ofLimits(manager.limits(), manager.view())
                        .ifPresent(message -> components.put("limits", message));
                  });
        });
    return components;
  }

  /** Returns the component that a condition makes unhealthy; empty if it is shown elsewhere. */
  private static Optional<String> component(NodeCondition.Type type) {
    return switch (type) {
      case DISK_FULL, DISK_READ_ONLY -> Optional.of("disk");
      case NETWORK_UNAVAILABLE -> Optional.of("networks");
      case LARGE_PACKETS_LOST -> Optional.of("mtu");
      case CERTIFICATE_INVALID -> Optional.of("certificate");
      case CLOCK_WRONG -> Optional.of("clock");
      case DRIVER_UNAVAILABLE -> Optional.of("drivers");
      // One host's firewall can cause this on all nodes; a health check must not fail them all.
      case OVERLAY_BLOCKED -> Optional.empty();
      case ENGINE_UNAVAILABLE,
          BACKUP_OVERDUE,
          PROMOTION_BLOCKED,
          ADDRESS_CHANGED,
          DUPLICATE_IDENTITY,
          LEADER_BEHIND,
          NETWORK_UNSUPPORTED ->
          Optional.empty();
    };
  }

  /** Reports the wrong clocks of all nodes, which only a manager knows. */
  private static String clocks(ExaminedNode manager) {
    String wrong =
        manager.wrongClocks().stream().map(WrongClocks::warning).collect(Collectors.joining(" "));
    return wrong.isEmpty() ? OK : wrong;
  }

  private static String journal(ExaminedManager manager) {
    return manager
        .journal()
        .whyUnavailable()
        .map(why -> "This manager cannot write the swarm's events: " + why.getMessage())
        .or(
            () ->
                manager
                    .logReadError()
                    .map(why -> "This manager has stopped reading its log: " + why))
        .or(() -> ManagerProblems.ofStuckWrites(manager.journal().oldestWriteAge()))
        .orElse(OK);
  }

  private static String logSigning(ExaminedManager manager) {
    return manager
        .signingError()
        .map(
            why ->
                "This manager does not sign its log any more: "
                    + why
                    + "; see docs/reference/history.md")
        .orElse(OK);
  }

  /** Finds nodes that were demoted a while ago, but are still members of the Raft group. */
  static String managers(SwarmView view, Instant now) {
    DisplayNames names = new DisplayNames(view);
    String stuck =
        view.nodes().entrySet().stream()
            .filter(each -> isDemotionStuck(each.getValue().value(), now))
            .map(each -> names.node(each.getKey()))
            .collect(Collectors.joining(", "));
    return stuck.isEmpty()
        ? OK
        : "Demoted, but still voting among the managers: node "
            + stuck
            + ". The others remove it once a majority of the managers runs: see \"docker node"
            + " ls\".";
  }

  private static boolean isDemotionStuck(Node node, Instant now) {
    return node.managerStatus() != null
        && !NodeRole.MANAGER.is(node.spec().role())
        && now.isAfter(node.updatedAt().plus(DEMOTION_TIMEOUT));
  }
}
