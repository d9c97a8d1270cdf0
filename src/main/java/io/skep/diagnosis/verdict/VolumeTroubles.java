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
public final class VolumeTroubles {
  private static final int MOST = 10;

  private VolumeTroubles() {}

  /** Describes the visible volumes' problems, and the managers missing their drivers. */
  public static List<String> of(SwarmView view, Predicate<Volume> shown) {
    List<String> problems = new ArrayList<>();
    Set<String> drivers = new TreeSet<>();
    view.shared()
        .volumes()
        .all()
        .forEach(
            (id, entry) -> {
              Volume volume = entry.value();
              if (shown.test(volume)) {
                drivers.add(volume.spec().driver().replaceFirst(":latest$", ""));
                VolumeWaits.problems(view, id)
                    .forEach(words -> problems.add("Volume " + volume.name() + ": " + words));
              }
            });
    return Stream.concat(
            problems.stream().sorted().limit(MOST),
            drivers.stream().flatMap(driver -> lacking(view, driver).stream()).limit(MOST))
        .toList();
  }

  /** Returns how many volumes have a problem. */
  public static long count(SwarmView view) {
    return view.shared().volumes().all().keySet().stream()
        .filter(id -> !VolumeWaits.problems(view, id).isEmpty())
        .count();
  }

  private static Optional<String> lacking(SwarmView view, String driver) {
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
