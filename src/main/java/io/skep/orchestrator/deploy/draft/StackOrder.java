package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.ServiceStep;
import io.skep.model.stack.Dependency;
import io.skep.state.SwarmView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The {@code depends_on} by service name, from the stack's last deployment of Compose files. */
record StackOrder(Map<String, List<Dependency>> dependencies) {
  static final StackOrder NONE = new StackOrder(Map.of());

  /** Reads the newest such deployment that was not rolled back; empty if there is none. */
  static Optional<StackOrder> of(SwarmView view, String stack, PlanningHistory history) {
    return view
        .shared()
        .deployments()
        .newestFirst(
            each ->
                each.spec().stack().equals(stack)
                    && each.spec().hasFiles()
                    && each.state() != DeploymentState.ROLLED_BACK)
        .stream()
        .findFirst()
        .flatMap(history::changesOf)
        .map(
            changes ->
                new StackOrder(
                    changes.services().stream()
                        .collect(Collectors.toMap(ServiceStep::name, ServiceStep::dependencies))));
  }

  List<Dependency> directDependencies(String service) {
    return dependencies.getOrDefault(service, List.of());
  }

  /** Returns the selected services that this one depends on, directly or via unselected ones. */
  List<Dependency> dependenciesAmong(Predicate<String> isSelected, String service) {
    Set<Dependency> found = new LinkedHashSet<>();
    Set<String> visited = new HashSet<>();
    Deque<Dependency> queue = new ArrayDeque<>(directDependencies(service));
    while (!queue.isEmpty()) {
      Dependency next = queue.removeFirst();
      if (isSelected.test(next.service())) {
        found.add(next);
      } else if (visited.add(next.service())) {
        queue.addAll(directDependencies(next.service()));
      }
    }
    return List.copyOf(found);
  }
}
