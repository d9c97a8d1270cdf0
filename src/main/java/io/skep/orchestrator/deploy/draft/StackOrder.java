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

/**
 * The {@code depends_on} of a stack's services, as its last deployment of files has recorded it.
 *
 * @param dependencies by the names of the services
 */
record StackOrder(Map<String, List<Dependency>> dependencies) {
  static final StackOrder NONE = new StackOrder(Map.of());

  /** Reads the order; empty if the history has no such deployment. */
  static Optional<StackOrder> of(SwarmView view, String stack, FormerObjects past) {
    return view
        .shared()
        .deployments()
        .newest(
            each ->
                each.spec().stack().equals(stack)
                    && each.spec().hasFiles()
                    && each.state() != DeploymentState.ROLLED_BACK)
        .stream()
        .findFirst()
        .flatMap(past::changesOf)
        .map(
            changes ->
                new StackOrder(
                    changes.services().stream()
                        .collect(Collectors.toMap(ServiceStep::name, ServiceStep::dependencies))));
  }

  /** Returns what a service itself depends on. */
  List<Dependency> direct(String service) {
    return dependencies.getOrDefault(service, List.of());
  }

  /** Returns what a service depends on among the chosen ones, also by way of other services. */
  List<Dependency> among(Predicate<String> isChosen, String service) {
    Set<Dependency> found = new LinkedHashSet<>();
    Set<String> passed = new HashSet<>();
    Deque<Dependency> open = new ArrayDeque<>(direct(service));
    while (!open.isEmpty()) {
      Dependency next = open.removeFirst();
      if (isChosen.test(next.service())) {
        found.add(next);
      } else if (passed.add(next.service())) {
        open.addAll(direct(next.service()));
      }
    }
    return List.copyOf(found);
  }
}
