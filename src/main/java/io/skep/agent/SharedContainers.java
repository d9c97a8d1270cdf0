package io.skep.agent;

import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.ContainerOption;
import io.skep.protocol.AssignedTask;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the containers of other services whose namespaces or volumes a task shares. Its methods
 * block.
 */
record SharedContainers(Engine engine) {
  private static final Pattern SERVICE = Pattern.compile(ContainerOption.SERVICE + "([^:,]+)");

  private static final Pattern CONTAINER = Pattern.compile("container:([^:,]+)");

  private static Map<ContainerOption, String> declared(AssignedTask task) {
    return task.met().options() ? ContainerOption.of(task.spec()) : Map.of();
  }

  /**
   * Returns the task's options. A container that they name stands for a service if a task on this
   * node has that name from its Compose file, unless a plain container of that name runs.
   */
  private Map<ContainerOption, String> options(AssignedTask task) {
    Map<ContainerOption, String> options = new EnumMap<>(ContainerOption.class);
    declared(task)
        .forEach(
            (option, value) ->
                options.put(
                    option,
                    CONTAINER
                        .matcher(value)
                        .replaceAll(
                            name ->
                                serviceWith(task, name.group(1))
                                    .map(ContainerOption.SERVICE::concat)
                                    .orElse(name.group()))));
    return options;
  }

  private Optional<String> serviceWith(AssignedTask task, String name) {
    List<String> services =
        engine
            .list(Map.of(TaskLabels.COMPOSE_NAME, name, TaskLabels.NODE_ID, task.nodeId().value()))
            .stream()
            .map(container -> container.label(TaskLabels.SERVICE_NAME))
            .distinct()
            .toList();
    return services.size() == 1 && engine.inspect(name).filter(it -> runsSince(it, null)).isEmpty()
        ? Optional.of(services.getFirst())
        : Optional.empty();
  }

  /** Whether the task lives in a namespace of another container. */
  static boolean follows(AssignedTask task) {
    Map<ContainerOption, String> options = declared(task);
    return Stream.of(ContainerOption.NETWORK, ContainerOption.PID, ContainerOption.IPC)
        .anyMatch(option -> options.getOrDefault(option, "").contains(":"));
  }

  /** Returns what the task must wait for before its container is created; empty if nothing. */
  Optional<String> obstacle(AssignedTask task) {
    return options(task).entrySet().stream()
        .flatMap(
            option ->
                SERVICE
                    .matcher(option.getValue())
                    .results()
                    .map(service -> service.group(1))
                    .filter(service -> find(task, option.getKey(), service).isEmpty()))
        .findFirst()
        .map(SharedContainers::waiting);
  }

  /** Returns the task's options, with a container in the place of each service. */
  Map<ContainerOption, String> resolved(AssignedTask task) {
    Map<ContainerOption, String> resolved = new EnumMap<>(ContainerOption.class);
    options(task)
        .forEach(
            (option, value) ->
                resolved.put(
                    option,
                    SERVICE
                        .matcher(value)
                        .replaceAll(
                            service -> "container:" + require(task, option, service.group(1)))));
    return resolved;
  }

  /** Returns the containers whose volumes the task gets. */
  List<String> volumesFrom(AssignedTask task) {
    return CONTAINER
        .matcher(resolved(task).getOrDefault(ContainerOption.VOLUMES_FROM, ""))
        .results()
        .map(container -> container.group(1))
        .toList();
  }

  /** Whether a container in whose namespace this one lives has ended since, which cuts it off. */
  boolean isLeftBehind(AssignedTask task, ContainerView container) {
    return follows(task)
        && Stream.of(container.labels().getOrDefault(TaskLabels.NAMESPACES, "").split(",", -1))
            .filter(id -> !id.isEmpty() && !isNamed(task, id))
            .map(engine::inspect)
            .anyMatch(other -> other.filter(it -> runsSince(it, container.startedAt())).isEmpty());
  }

  /**
   * A container that was started again has new namespaces. A start in the future only shows that
   * the clock was set back.
   */
  private static boolean runsSince(ContainerView container, @Nullable Instant time) {
    Instant started = container.startedAt();
    return container.phase() == ContainerView.Phase.RUNNING
        && (started == null
            || time == null
            || !started.isAfter(time)
            || started.isAfter(Instant.now()));
  }

  /** A task outlives a plain container that its spec names, as nothing may bring that back. */
  private static boolean isNamed(AssignedTask task, String container) {
    return declared(task).containsValue("container:" + container);
  }

  private String require(AssignedTask task, ContainerOption option, String service) {
    return find(task, option, service)
        .orElseThrow(() -> EngineException.unavailable(waiting(service)));
  }

  /** A container that has ended still has its volumes. */
  private Optional<String> find(AssignedTask task, ContainerOption option, String service) {
    return engine
        .list(Map.of(TaskLabels.SERVICE_NAME, service, TaskLabels.NODE_ID, task.nodeId().value()))
        .stream()
        .filter(each -> each.name().equals(each.label(TaskLabels.TASK_NAME)))
        .filter(each -> each.running() || option == ContainerOption.VOLUMES_FROM)
        .min(Comparator.comparing(each -> !each.running()))
        .map(ContainerSummary::id);
  }

  private static String waiting(String service) {
    return "waiting for a container of " + service + " on this node";
  }
}
