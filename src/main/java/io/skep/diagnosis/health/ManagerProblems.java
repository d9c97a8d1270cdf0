package io.skep.diagnosis.health;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.model.limit.Limits;
import io.skep.model.limit.ServiceLimits;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the problems that keep a manager from working, and what to do about them. */
public final class ManagerProblems {
  /** Longer than an election, or than a slow disk takes for a write. */
  private static final Duration STUCK_WRITE_THRESHOLD = Duration.ofSeconds(10);

  private static final int MAX_SERVICES_LISTED = 5;

  static final String QUORUM_ADVICE =
      "Check that a majority of the managers runs, and that their disks respond.";

  private ManagerProblems() {}

  public static Optional<String> ofStuckWrites(Duration oldestWriteAge) {
    return oldestWriteAge.compareTo(STUCK_WRITE_THRESHOLD) < 0
        ? Optional.empty()
        : Optional.of(
            "This manager cannot write the swarm's events: a write has been waiting for "
                + oldestWriteAge.toSeconds()
                + " s. "
                + QUORUM_ADVICE);
  }

  /** Reports services that get no more tasks because their spec exceeds a limit. */
  public static Optional<String> ofLimits(Limits limits, SwarmView view) {
    List<String> messages = new ArrayList<>();
    view.services()
        .forEach(
            (id, entry) -> {
              Service service = entry.value();
              if (view.tasksOf(id).size() < ServiceLimits.slotCount(service.spec())) {
                ServiceLimits.checkStored(limits, service.spec())
                    .ifPresent(
                        why ->
                            messages.add(
                                "Service "
                                    + service.name()
                                    + " gets no further tasks; scale it down or remove it: "
                                    + why.message()
                                    + "."));
              }
            });
    return messages.isEmpty()
        ? Optional.empty()
        : Optional.of(
            messages.stream().sorted().limit(MAX_SERVICES_LISTED).collect(Collectors.joining(" ")));
  }

  /** Reports unreachable managers, and how many the quorum needs. */
  public static Optional<String> ofQuorum(SwarmView view) {
    List<Node> managers =
        view.nodes().values().stream()
            .map(Versioned::value)
            .filter(node -> node.managerStatus() != null)
            .toList();
    long reachable = managers.stream().filter(node -> !node.isUnreachableManager()).count();
    int quorum = managers.size() / 2 + 1;
    return reachable == managers.size()
        ? Optional.empty()
        : Optional.of(
            "Only %s of %s managers are reachable, and the swarm needs %s."
                .formatted(reachable, managers.size(), quorum));
  }

  /** Lists the managers in this view, and how many of them an election needs. */
  public static Optional<String> ofMissingLeader(SwarmView view) {
    DisplayNames names = new DisplayNames(view);
    List<String> managers =
        view.nodes().entrySet().stream()
            .flatMap(
                node ->
                    Stream.ofNullable(node.getValue().value().managerStatus())
                        .map(status -> names.node(node.getKey()) + " (" + status.address() + ")"))
            .sorted()
            .toList();
    return managers.size() < 2
        ? Optional.empty()
        : Optional.of(
            "A leader needs %d of these managers: %s."
                .formatted(managers.size() / 2 + 1, String.join(", ", managers)));
  }
}
