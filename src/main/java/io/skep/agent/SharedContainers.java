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

  private static Map<ContainerOption, String> options(AssignedTask task) {
    return task.met().options() ? ContainerOption.of(task.spec()) : Map.of();
  }

  /** Whether the task lives in a namespace of another service's container. */
  static boolean follows(AssignedTask task) {
    Map<ContainerOption, String> options = options(task);
    return Stream.of(ContainerOption.NETWORK, ContainerOption.PID, ContainerOption.IPC)
        .anyMatch(option -> options.getOrDefault(option, "").startsWith(ContainerOption.SERVICE));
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

  /** Whether a container in whose namespace this one lives has ended since, which cuts it off. */
  boolean isLeftBehind(AssignedTask task, ContainerView container) {
    return follows(task)
        && Stream.of(container.labels().getOrDefault(TaskLabels.NAMESPACES, "").split(",", -1))
            .filter(id -> !id.isEmpty())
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
