package io.skep.diagnosis.health;

import io.skep.audit.history.DisplayNames;
import io.skep.ca.Credentials;
import io.skep.ca.Pem;
import io.skep.ca.control.RenewalPlan;
import io.skep.entity.node.Node;
import io.skep.leader.DutyStatus;
import io.skep.leader.WrongClocks;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.SwarmView;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The health of components that run inside the daemon. Each is ok or has an error message. */
public final class ComponentHealth {
  /** The status of a healthy component. */
  public static final String OK = "ok";

  /**
   * How early to warn about the root's expiry. An operator must rotate the root, and all nodes must
   * be online to learn about the new one.
   */
  private static final Duration ROOT_NOTICE = Duration.ofDays(90);

  /** How long a demotion may take before it is reported; it usually takes less than a second. */
  private static final Duration DEMOTION = Duration.ofSeconds(30);

  private ComponentHealth() {}

  /** The health of each component by name; empty if this node is not in a swarm. */
  public static Map<String, String> of(Optional<? extends ExaminedNode> in, Instant now) {
    Map<String, String> parts = new TreeMap<>();
    in.ifPresent(
        swarmNode -> {
          parts.put("certificate", certificate(swarmNode.credentials(), now));
          parts.put("clock", clock(swarmNode));
          List<String> drivers = swarmNode.driverTroubles();
          if (!drivers.isEmpty()) {
            parts.put(
                "drivers",
                "A CSI driver of this node does not answer: " + String.join("; ", drivers));
          }
          swarmNode
              .asManager()
              .ifPresent(
                  manager -> {
                    parts.put("journal", journal(manager));
                    parts.put("proof", proof(manager));
                    parts.put("managers", managers(manager.view(), now));
                    parts.put("replay", manager.replayed().orElse(OK));
                    manager
                        .elections()
                        .trouble(now)
                        .ifPresent(words -> parts.put("elections", words));
                    DutyStatus.trouble(manager.duties())
                        .ifPresent(words -> parts.put("duties", words));
                    Troubles.ofLimits(manager.limits(), manager.view())
                        .ifPresent(words -> parts.put("limits", words));
                  });
        });
    return parts;
  }

  /** Managers report the clocks of all nodes, workers only their own. */
  private static String clock(ExaminedNode swarmNode) {
    String wrong =
        swarmNode.clocks().stream()
            .filter(
                each ->
                    swarmNode.asManager().isPresent()
                        || each.node().equals(swarmNode.state().nodeId()))
            .map(WrongClocks::words)
            .collect(Collectors.joining(" "));
    return wrong.isEmpty() ? OK : wrong;
  }

  private static String journal(ExaminedManager manager) {
    return manager
        .journal()
        .unavailable()
        .map(why -> "This manager cannot write the swarm's events: " + why.getMessage())
        .or(() -> manager.stuck().map(why -> "This manager has stopped reading its log: " + why))
        .or(() -> Troubles.ofWrites(manager.journal().longestWait()))
        .orElse(OK);
  }

  private static String proof(ExaminedManager manager) {
    return manager
        .unsigned()
        .map(why -> "This manager does not sign its log any more: " + why + "; see docs/proof.md")
        .orElse(OK);
  }

  /** Finds nodes that were demoted a while ago, but are still members of the Raft group. */
  static String managers(SwarmView view, Instant now) {
    DisplayNames names = new DisplayNames(view);
    String left =
        view.nodes().entrySet().stream()
            .filter(each -> isStuck(each.getValue().value(), now))
            .map(each -> names.node(each.getKey()))
            .collect(Collectors.joining(", "));
    return left.isEmpty()
        ? OK
        : "Demoted, but still voting among the managers: node "
            + left
            + ". The others remove it once a majority of the managers runs: see \"docker node"
            + " ls\".";
  }

  private static boolean isStuck(Node node, Instant now) {
    return node.managerStatus() != null
        && !NodeRole.MANAGER.is(node.spec().role())
        && now.isAfter(node.updatedAt().plus(DEMOTION));
  }

  private static String certificate(Credentials credentials, Instant now) {
    return certificate(credentials.notBefore(), credentials.notAfter(), rootEnds(credentials), now);
  }

  /** The latest expiry of all roots that this node trusts. */
  public static Instant rootEnds(Credentials credentials) {
    return Pem.certificates(credentials.certified().trust()).stream()
        .map(X509Certificate::getNotAfter)
        .max(Comparator.naturalOrder())
        .orElseThrow()
        .toInstant();
  }

  /**
   * The state of the node's certificate. Nodes renew their certificates long before they expire, so
   * a certificate that is close to its expiry means that the renewal fails.
   */
  static String certificate(Instant begins, Instant ends, Instant rootEnds, Instant now) {
    if (!now.isBefore(ends)) {
      return "This node's certificate ended at "
          + ends
          + ", so no other node talks to it: run \"docker swarm leave --force\" here, and join"
          + " again. If the host's clock is wrong, set it instead.";
    }
    if (now.isBefore(begins)) {
      return "This node's certificate begins at " + begins + " only: set the host's clock.";
    }
    if (!now.isBefore(RenewalPlan.danger(begins, ends))) {
      return "This node's certificate ends at "
          + ends
          + " and was not renewed yet: check that this node reaches a manager, and see the daemon's"
          + " log for why none renews it.";
    }
    if (!now.isBefore(rootEnds.minus(ROOT_NOTICE))) {
      return "The swarm's root certificate ends at "
          + rootEnds
          + ": run \"docker swarm ca --rotate\" on a manager before that.";
    }
    return OK;
  }
}
