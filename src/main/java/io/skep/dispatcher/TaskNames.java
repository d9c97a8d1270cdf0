package io.skep.dispatcher;

import io.skep.entity.task.Task;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.model.template.SpecTemplates;
import io.skep.model.template.TaskContext;
import io.skep.model.template.TemplateException;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.state.SlotAddresses;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Computes the DNS names by which other containers find the container of a task. */
final class TaskNames {
  private TaskNames() {}

  static String containerName(TaskId id, Task task, NodeId node) {
    return task.serviceName() + "." + slot(task, node) + "." + id.value();
  }

  /**
   * Returns the container's other names, such as its host name and short ID. A task that waits for
   * its predecessor to stop gets no host name yet, because both have the same one. The short ID is
   * added only once the container runs, which saves all nodes an extra update.
   */
  static List<String> aliases(SwarmView view, TaskId id, Task task, NodeId node) {
    List<String> names = new ArrayList<>();
    if (task.desired() != TaskState.READY) {
      hostname(view, id, task, node).ifPresent(names::add);
      names.addAll(composeAliases(view, task));
    }
    ContainerStatus status = task.status().containerStatus();
    String container = status == null || status.pid() == 0 ? null : status.containerId();
    if (container != null) {
      names.add(TaskEndpoint.shortId(container));
    }
    names.removeIf(String::isEmpty);
    return names;
  }

  /**
   * Returns the aliases of a service in a network. With several replicas and no virtual IP, the
   * Compose name of the first container is left out, so that it resolves to that container alone.
   */
  static List<String> serviceAliases(
      ServiceSpec spec, NetworkAttachment network, boolean hasVirtualIp) {
    List<String> aliases =
        new ArrayList<>(Objects.requireNonNullElse(network.aliases(), List.of()));
    TaskSpec task = spec.taskTemplate();
    if (!hasVirtualIp
        && task != null
        && ComposeService.hasComposeBehaviour(task)
        && spec.replicas().orElse(1L) > 1) {
      ComposeService.containerName(
              String.valueOf(spec.name()), Immutable.sortedOrEmpty(spec.labels()), task, 1)
          .ifPresent(aliases::remove);
    }
    return aliases;
  }

  /**
   * Returns the name that Compose gives the container. If the service's names resolve to the task's
   * own address, also adds the aliases that it has in all of its networks, even before it is ready,
   * so that its program can bind to them.
   */
  private static List<String> composeAliases(SwarmView view, Task task) {
    SlotAddresses addresses = new SlotAddresses(view);
    if (!ComposeService.hasComposeBehaviour(task.spec())
        || OneOffNames.isOneOff(task.serviceId())
        || addresses.isBehindVirtualIp(task)) {
      return List.of();
    }
    Set<String> names = new LinkedHashSet<>();
    if (addresses.resolvesToTask(task)) {
      List<List<String>> byNetwork =
          Objects.requireNonNullElse(task.spec().networks(), List.<NetworkAttachment>of()).stream()
              .map(network -> Objects.requireNonNullElse(network.aliases(), List.<String>of()))
              .toList();
      byNetwork.forEach(names::addAll);
      byNetwork.forEach(names::retainAll);
      composeName(task, 1).ifPresent(names::remove); // only slot 1 may have this name
    }
    composeName(task, task.slot()).ifPresent(names::add);
    return List.copyOf(names);
  }

  private static Optional<String> composeName(Task task, long slot) {
    return ComposeService.containerName(
        task.serviceName(), task.serviceLabels(), task.spec(), slot);
  }

  private static Optional<String> hostname(SwarmView view, TaskId id, Task task, NodeId node) {
    ContainerSpec container = task.spec().containerSpec();
    if (container == null || container.hostname() == null) {
      return Optional.empty();
    }
    Optional<NodeDescription> host = view.node(node).map(each -> each.value().description());
    Optional<Platform> platform = host.map(NodeDescription::platform);
    TaskContext context =
        new TaskContext(
            task.serviceId().value(),
            task.serviceName(),
            task.serviceLabels(),
            node.value(),
            host.map(NodeDescription::hostname).orElse(""),
            platform.map(Platform::os).orElse(""),
            platform.map(Platform::architecture).orElse(""),
            id.value(),
            containerName(id, task, node),
            slot(task, node));
    try {
      return SpecTemplates.hostname(container, context);
    } catch (TemplateException e) {
      return Optional.empty(); // The task's node rejects the template and reports why.
    }
  }

  private static String slot(Task task, NodeId node) {
    return task.slot() == 0 ? node.value() : Long.toString(task.slot()); // global: slot 0
  }
}
