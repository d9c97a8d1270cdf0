package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the published ports and writable storage (volumes and host paths) that pass from one
 * service of a deployment (the giver) to another (the taker), as when a service is renamed. The two
 * must never hold them at the same time, because two databases would corrupt their files. A step
 * changes one service {@code from} one version {@code to} another.
 */
public final class ExclusiveResources {
  private ExclusiveResources() {}

  static boolean handsOverPort(ServiceStep giver, ServiceStep taker) {
    return !handedOver(giver, taker, ExclusiveResources::ports).isEmpty();
  }

  /** Returns the storage that the giver stops writing to and the taker starts writing to. */
  public static Set<String> handedOverStorage(ServiceStep giver, ServiceStep taker) {
    return handedOver(giver, taker, spec -> writableStorage(spec.taskTemplate()));
  }

  static boolean hasExclusiveResources(ServiceSpec spec) {
    return !resources(spec).isEmpty();
  }

  public static boolean haveSameResources(ServiceSpec one, ServiceSpec other) {
    return resources(one).equals(resources(other));
  }

  private static Set<String> resources(ServiceSpec spec) {
    return Stream.concat(ports(spec), writableStorage(spec.taskTemplate()))
        .collect(Collectors.toSet());
  }

  /** Whether a task of the giver may still write to handed-over storage, even on a down node. */
  static boolean stillWrites(SwarmView view, ServiceStep giver, ServiceStep taker) {
    Set<String> storage = handedOverStorage(giver, taker);
    return !storage.isEmpty()
        && view.tasksOf(giver.id()).stream()
            .map(id -> view.task(id).orElseThrow().value())
            .anyMatch(
                task ->
                    !task.state().isTerminal()
                        && writableStorage(task.spec()).anyMatch(storage::contains)
                        // It is still meant to run, or has already been given a node.
                        && (task.isRunnable() || task.state().isAfter(TaskState.PENDING)));
  }

  static boolean hasLiveWriter(SwarmView view, ServiceId service) {
    return view.tasksOf(service).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .anyMatch(
            task ->
                isActiveOnLiveNode(view, task)
                    && writableStorage(task.spec()).findAny().isPresent());
  }

  /** Returns the hostnames of the nodes that are not ready and may run a task of the service. */
  static List<String> unresponsiveNodes(SwarmView view, ServiceId service) {
    return view.tasksOf(service).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(task -> !task.state().isTerminal())
        .flatMap(task -> Optional.ofNullable(task.nodeId()).flatMap(view::node).stream())
        .map(Versioned::value)
        .filter(node -> !node.isReady())
        .flatMap(
            node -> Optional.ofNullable(node.description()).map(NodeDescription::hostname).stream())
        .distinct()
        .sorted()
        .toList();
  }

  static boolean isActiveOnLiveNode(SwarmView view, Task task) {
    return !task.state().isTerminal()
        && Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .filter(node -> !node.value().isDown())
            .isPresent();
  }

  /** Returns the volumes and host paths that the step's service starts writing to. */
  public static Set<String> newlyWrittenStorage(ServiceStep step) {
    Set<String> acquired = resourcesOf(step.to(), spec -> writableStorage(spec.taskTemplate()));
    acquired.removeAll(resourcesOf(step.from(), spec -> writableStorage(spec.taskTemplate())));
    return acquired;
  }

  private static Set<String> handedOver(
      ServiceStep giver, ServiceStep taker, Function<ServiceSpec, Stream<String>> extractor) {
    Set<String> passed = resourcesOf(giver.from(), extractor);
    passed.removeAll(resourcesOf(giver.to(), extractor));
    passed.retainAll(resourcesOf(taker.to(), extractor));
    passed.removeAll(resourcesOf(taker.from(), extractor));
    return passed;
  }

  private static Set<String> resourcesOf(
      @Nullable Version version, Function<ServiceSpec, Stream<String>> extractor) {
    return version == null
        ? new TreeSet<>()
        : extractor.apply(version.spec()).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Stream<String> ports(ServiceSpec spec) {
    return Endpoints.ports(spec).stream()
        .filter(port -> port.publishedPort() != 0)
        .map(port -> port.publishedPort() + "/" + port.protocol());
  }

  /** Returns the volumes and host paths that a task may write to, except for sockets. */
  public static Stream<String> writableStorage(@Nullable TaskSpec task) {
    return mounts(task)
        .filter(mount -> !mount.readOnly())
        .flatMap(mount -> Stream.<String>ofNullable(mount.source()))
        .filter(source -> !source.isEmpty() && !source.endsWith(".sock"));
  }

  public static Stream<Mount> mounts(@Nullable TaskSpec task) {
    return Optional.ofNullable(task)
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .orElse(List.of())
        .stream();
  }
}
