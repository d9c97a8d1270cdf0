package io.skep.state;

import io.skep.entity.deployment.ContainerStep;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.socket.HostContainer;
import io.skep.model.spec.ComposeLabels;
import io.skep.model.spec.ComposeService;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.node.NodeDescription;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Presents the stacks in a view of the swarm's state as Docker Compose projects. */
public record ComposeStacks(SwarmView view) {
  private Stream<Map.Entry<String, ServiceId>> servicesByStack() {
    return view.services().entrySet().stream()
        .flatMap(
            each ->
                each.getValue().value().spec().label(ServiceSpec.STACK_LABEL).stream()
                    .map(stack -> Map.entry(stack, each.getKey())));
  }

  public List<ServiceId> services() {
    return servicesByStack().map(Map.Entry::getValue).toList();
  }

  public List<ServiceId> services(String stack) {
    return servicesByStack()
        .filter(it -> it.getKey().equals(stack))
        .map(Map.Entry::getValue)
        .toList();
  }

  public boolean hasStack(String stack) {
    return servicesByStack().anyMatch(it -> it.getKey().equals(stack));
  }

  /** Returns the name of a stack in which a service mounts the given local volume. */
  public Optional<String> stackMounting(String volume) {
    return servicesByStack()
        .filter(
            each ->
                Stream.<TaskSpec>ofNullable(service(each.getValue()).spec().taskTemplate())
                    .anyMatch(
                        task ->
                            LocalVolumes.writable(task).contains(volume)
                                || LocalVolumes.readOnly(task).contains(volume)))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Returns the labels by which Compose recognizes a task's container as its own; empty outside of
   * a stack. The config hash matches no file, so {@code docker compose up} never considers a task
   * up to date.
   */
  public Optional<Map<String, String>> labels(Task task) {
    Map<String, String> serviceLabels = ReadableViews.serviceLabels(view, task);
    return ComposeService.keyInFile(task.serviceName(), serviceLabels, task.spec())
        .map(
            key ->
                Map.of(
                    ComposeLabels.PROJECT,
                    serviceLabels.getOrDefault(ServiceSpec.STACK_LABEL, ""),
                    ComposeLabels.SERVICE,
                    key,
                    ComposeLabels.CONTAINER_NUMBER,
                    Long.toString(Math.max(task.slot(), 1)),
                    ComposeLabels.ONE_OFF,
                    "False",
                    ComposeLabels.CONFIG_HASH,
                    "stack",
                    ComposeLabels.CONFIG_FILES,
                    ""));
  }

  /** Returns the name that Compose shows; for a global service, {@code SERVICE.HOSTNAME}. */
  public String displayName(Task task) {
    return Optional.ofNullable(task.nodeId())
        .filter(_ -> isGlobal(task))
        .flatMap(view::node)
        .map(node -> node.value().description())
        .map(NodeDescription::hostname)
        .map(hostname -> task.serviceName() + "." + hostname)
        .or(() -> containerName(task))
        .orElse(task.slotName());
  }

  /** Returns Compose's name for a task's container; empty for "skep run" or outside a stack. */
  public Optional<String> containerName(Task task) {
    return OneOffNames.isOneOff(task.serviceId())
        ? Optional.empty()
        : ComposeService.containerName(
            task.serviceName(), ReadableViews.serviceLabels(view, task), task.spec(), task.slot());
  }

  /** Returns the tasks, including ended ones, whose container has this name in Compose. */
  public List<TaskId> tasksByContainerName(String name) {
    return servicesByStack()
        .flatMap(each -> view.tasksOf(each.getValue()).stream())
        .filter(
            id ->
                view.task(id)
                    .flatMap(task -> containerName(task.value()))
                    .filter(name::equals)
                    .isPresent())
        .toList();
  }

  /** Whether several services have a container of this name, as two stacks from one file may. */
  public boolean isNameAmbiguous(String name) {
    return tasksByContainerName(name).stream()
            .flatMap(id -> view.task(id).stream())
            .map(task -> task.value().serviceId())
            .distinct()
            .count()
        > 1;
  }

  /**
   * Returns the name of the existing service that has replaced a Compose container. The view keeps
   * only the latest stack deployments, and they list only the containers that they had to stop. So
   * a container also counts as replaced if it is older than the service deployed from its file.
   */
  public Optional<String> replacingService(HostContainer old) {
    if (!old.isFromComposeUp()) {
      return Optional.empty();
    }
    return view.serviceNamed(old.stackServiceName())
        .map(this::service)
        .filter(it -> ComposeService.isOfComposeFile(it.spec()))
        .filter(it -> old.isPredecessorOf(it.name(), it.createdAt()))
        .map(Service::name)
        .or(
            () ->
                view.shared().deployments().all().values().stream()
                    .flatMap(each -> each.value().changes().stops().stream())
                    .filter(step -> step.id().equals(old.id()))
                    .map(ContainerStep::service)
                    .filter(service -> view.serviceNamed(service).isPresent())
                    .findFirst());
  }

  /** Whether the task's service is global. Slot 0 does not tell, as replicated jobs use it too. */
  public boolean isGlobal(Task task) {
    return view.service(task.serviceId()).filter(it -> it.value().spec().isGlobal()).isPresent();
  }

  private Service service(ServiceId id) {
    return view.service(id).orElseThrow().value();
  }
}
