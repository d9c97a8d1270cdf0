package io.skep.diagnosis.verdict;

import io.skep.entity.volume.Volume;
import io.skep.model.spec.node.NodeDescription;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the problems of cluster volumes for operators. */
public final class VolumeProblems {
  private static final int MAX_MESSAGES_PER_KIND = 10;

  private VolumeProblems() {}

  /** Describes the visible volumes' problems, and names the managers that lack their drivers. */
  public static List<String> of(SwarmView view, Predicate<Volume> isVisible) {
    List<String> problems = new ArrayList<>();
    Set<String> drivers = new TreeSet<>();
    view.shared()
        .volumes()
        .all()
        .forEach(
            (id, entry) -> {
              Volume volume = entry.value();
              if (isVisible.test(volume)) {
                drivers.add(volume.spec().driver().replaceFirst(":latest$", ""));
                VolumeWaits.problems(view, id)
                    .forEach(problem -> problems.add("Volume " + volume.name() + ": " + problem));
              }
            });
    return Stream.concat(
            problems.stream().sorted().limit(MAX_MESSAGES_PER_KIND),
            drivers.stream()
                .flatMap(driver -> missingDriverMessage(view, driver).stream())
                .limit(MAX_MESSAGES_PER_KIND))
        .toList();
  }

  public static long countWithProblems(SwarmView view) {
    return view.shared().volumes().all().keySet().stream()
        .filter(id -> !VolumeWaits.problems(view, id).isEmpty())
        .count();
  }

  private static Optional<String> missingDriverMessage(SwarmView view, String driver) {
    String managers =
        view.nodes().values().stream()
            .map(Versioned::value)
            .filter(node -> node.managerStatus() != null && node.driver(driver).isEmpty())
            .flatMap(
                node ->
                    Optional.ofNullable(node.description()).map(NodeDescription::hostname).stream())
            .sorted()
            .collect(Collectors.joining(", "));
    return managers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Driver %s is missing on manager %s: install it there. A leader without it cannot create, move or delete its volumes."
                .formatted(driver, managers));
  }
}
