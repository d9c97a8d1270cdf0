package io.skep.diagnosis.doctor;

import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.conditions.BackupWatch;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeState;
import io.skep.membership.hosts.SetupPlan;
import io.skep.model.Default;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.node.Maintenance;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.Reachability;
import io.skep.state.SwarmView;
import io.skep.state.UpgradeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code skep doctor} checks of the whole swarm, from a manager's copy of its state. */
final class SwarmChecks {
  /** How long a node that has joined or returned may take to appear in the gossip protocol. */
  private static final Duration GOSSIP_GRACE_PERIOD = Duration.ofMinutes(2);

  /** The checks whose good result needs a current state, which only a leader keeps up to date. */
  private static final Set<String> NEEDING_LEADER = Set.of("duties", "gossip", "managers", "nodes");

  private SwarmChecks() {}

  static List<Check> of(SwarmView view, Set<NodeId> withoutGossip, Instant now) {
    return Stream.concat(
            Stream.of(
                quorum(view), gossip(view, withoutGossip, now), versions(UpgradeStatus.of(view))),
            Stream.concat(defaults(view).stream(), conditions(view).stream()))
        .toList();
  }

  /** Corrects the results of a manager that reaches no leader, and so has an outdated state. */
  static List<Check> withoutLeader(List<Check> checks) {
    Check noQuorum =
        Check.error(
            "quorum",
            "This manager reaches no leader with a quorum: start the managers that are down.");
    return checks.stream()
        .filter(each -> !(each.status().equals("ok") && NEEDING_LEADER.contains(each.check())))
        .map(each -> each.check().equals("quorum") ? noQuorum : each)
        .toList();
  }

  /** Reports each node condition (fault): as an error if it blocks tasks, else as a warning. */
  static List<Check> conditions(SwarmView view) {
    Function<NodeId, String> names = new DisplayNames(view).nodeNamer();
    List<Check> checks = new ArrayList<>();
    new TreeMap<>(view.nodes())
        .forEach(
            (id, node) -> {
              if (Maintenance.isEnabled(node.value().spec())) {
                checks.add(
                    Check.warning(
                        "nodes",
                        "%s is under maintenance: if \"%s\" was interrupted, run it again."
                            .formatted(
                                names.apply(id), Maintenance.resumeCommand(node.value().spec()))));
              }
              for (NodeCondition each : node.value().conditions()) {
                String message =
                    "%s on %s: %s".formatted(each.summary(), names.apply(id), each.message());
                checks.add(
                    each.blocksTasks(true) // true: as for a task that uses networks
                        ? Check.error("nodes", message)
                        : Check.warning("nodes", message));
              }
            });
    return checks.isEmpty() ? List.of(Check.ok("nodes", "")) : checks;
  }

  private static Check quorum(SwarmView view) {
    List<ManagerStatus> managers =
        view.nodes().values().stream()
            .map(node -> node.value().managerStatus())
            .filter(Objects::nonNull)
            .toList();
    return quorum(
        managers.size(),
        managers.stream().filter(each -> Reachability.REACHABLE.is(each.reachability())).count());
  }

  static Check quorum(long managers, long reachable) {
    String message =
        "%d of %d managers are reachable, %d more may fail"
            .formatted(reachable, managers, Math.max(0, reachable - managers / 2 - 1));
    if (reachable < managers) {
      return Check.error(
          "quorum",
          message
              + ": see \"docker node ls\", then start the others or run \"docker node demote"
              + " NODE\".");
    }
    return managers % 2 == 1
        ? Check.ok("quorum", message)
        : Check.warning(
            "quorum", message + ", as with one fewer: run \"docker node promote NODE\".");
  }

  static Check gossip(SwarmView view, Set<NodeId> withoutGossip, Instant now) {
    Function<NodeId, String> names = new DisplayNames(view).nodeNamer();
    List<String> missing =
        view.nodes().entrySet().stream()
            .filter(each -> NodeState.READY.is(each.getValue().value().status().state()))
            .filter(
                each -> each.getValue().value().updatedAt().plus(GOSSIP_GRACE_PERIOD).isBefore(now))
            .map(Map.Entry::getKey)
            .filter(withoutGossip::contains)
            .map(names)
            .toList();
    return missing.isEmpty() || view.nodes().size() == 1
        ? Check.ok("gossip", "")
        : Check.warning(
            "gossip",
            "No gossip with "
                + String.join(", ", missing)
                + ", so a failure there is noticed late. Run \"skep doctor\" there; if it finds no cause, check that 7946/tcp is open between all nodes.");
  }

  /** Warns on a manager that {@code skep setup} has not given its timer, as after a promotion. */
  static Optional<Check> dailyBackup(SwarmView view, BackupWatch backups) {
    return Optional.ofNullable(view.cluster())
        .map(cluster -> cluster.value().spec().labels())
        .filter(labels -> labels.containsKey(SetupPlan.LABEL) && backups.isUnconfigured())
        .map(
            _ ->
                Check.warning(
                    "backup",
                    "This manager makes no daily backup: run \"skep setup\" again with all hosts."));
  }

  /** Warns if the swarm keeps an old release's defaults, which allow two writers on a volume. */
  private static Optional<Check> defaults(SwarmView view) {
    return Optional.of(
            Check.warning(
                "defaults",
                "The swarm keeps the defaults of Skep %s, which protect data less: \"skep upgrade defaults\" shows and adopts newer ones."
                    .formatted(Release.oldestWithFormat(view.defaultsVersion()).version())))
        .filter(
            _ -> view.supports(Feature.ADOPTED_DEFAULTS) && !view.hasAdopted(Default.ONE_WRITER));
  }

  static Check versions(UpgradeStatus upgrade) {
    String versions =
        upgrade.nodes().stream()
            .map(UpgradeStatus.NodeRelease::version)
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    if (versions.contains(",") || !upgrade.outdatedNodes().isEmpty()) {
      return Check.warning(
          "versions", "Nodes run Skep " + versions + ": \"skep upgrade\" shows which to upgrade.");
    }
    // The swarm writes its events in an older format until the upgrade is finished.
    return upgrade.format() < upgrade.newest()
        ? Check.warning(
            "versions",
            "All nodes are upgraded: run \"skep upgrade finish\" once you will not go back.")
        : Check.ok("versions", "Skep " + versions);
  }
}
