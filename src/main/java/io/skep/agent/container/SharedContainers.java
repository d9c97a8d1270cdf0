package io.skep.agent.container;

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
 * Resolves a task's references to the containers of other services, whose network, PID or IPC
 * namespace or whose volumes it shares, as with Compose's {@code network_mode: service:NAME}. All
 * methods block.
 */
public record SharedContainers(Engine engine) {
  private static final Pattern SERVICE =
      Pattern.compile(ContainerOption.SERVICE_PREFIX + "([^:,]+)");

  private static final Pattern CONTAINER = Pattern.compile("container:([^:,]+)");

  /** Returns the task's sharing options from its labels, if the leader has authorized them. */
  private static Map<ContainerOption, String> declaredOptions(AssignedTask task) {
    return task.dependencies().options() ? ContainerOption.of(task.spec()) : Map.of();
  }

  /**
   * Returns the task's options. {@code container:NAME} becomes a reference to a service if that
   * service's containers on this node have NAME as their Compose {@code container_name}, and no
   * container that is really called NAME is running.
   */
  private Map<ContainerOption, String> options(AssignedTask task) {
    Map<ContainerOption, String> options = new EnumMap<>(ContainerOption.class);
    declaredOptions(task)
        .forEach(
            (option, value) ->
                options.put(
                    option,
                    CONTAINER
                        .matcher(value)
                        .replaceAll(
                            name ->
                                serviceByContainerName(task, name.group(1))
                                    .map(ContainerOption.SERVICE_PREFIX::concat)
                                    .orElse(name.group()))));
    return options;
  }

  private Optional<String> serviceByContainerName(AssignedTask task, String name) {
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

  public static boolean joinsNamespace(AssignedTask task) {
    Map<ContainerOption, String> options = declaredOptions(task);
    return Stream.of(ContainerOption.NETWORK, ContainerOption.PID, ContainerOption.IPC)
        .anyMatch(option -> options.getOrDefault(option, "").contains(":"));
  }

  /** Returns why the task's container cannot be created yet; empty if it can. */
  public Optional<String> waitReason(AssignedTask task) {
    return options(task).entrySet().stream()
        .flatMap(
            option ->
                SERVICE
                    .matcher(option.getValue())
                    .results()
                    .map(service -> service.group(1))
                    .filter(service -> findContainer(task, option.getKey(), service).isEmpty()))
        .findFirst()
        .map(SharedContainers::waitMessage);
  }

  /** Returns the task's options, with each service replaced by the ID of one of its containers. */
  Map<ContainerOption, String> optionsWithContainerIds(AssignedTask task) {
    Map<ContainerOption, String> resolved = new EnumMap<>(ContainerOption.class);
    options(task)
        .forEach(
            (option, value) ->
                resolved.put(
                    option,
                    SERVICE
                        .matcher(value)
                        .replaceAll(
                            service ->
                                "container:" + requireContainer(task, option, service.group(1)))));
    return resolved;
  }

  List<String> volumesFrom(AssignedTask task) {
    return CONTAINER
        .matcher(optionsWithContainerIds(task).getOrDefault(ContainerOption.VOLUMES_FROM, ""))
        .results()
        .map(container -> container.group(1))
        .toList();
  }

  /** Whether a container whose namespace this one joined has since stopped or restarted. */
  boolean hasLostNamespace(AssignedTask task, ContainerView container) {
    return joinsNamespace(task)
        // The label lists the IDs of the containers whose namespaces were joined.
        && Stream.of(container.labels().getOrDefault(TaskLabels.NAMESPACES, "").split(",", -1))
            .filter(id -> !id.isEmpty() && !isNamedInSpec(task, id))
            .map(engine::inspect)
            .anyMatch(other -> other.filter(it -> runsSince(it, container.startedAt())).isEmpty());
  }

  /**
   * Whether the container has run without a restart, which creates new namespaces, since the given
   * time. A start time in the future only means that the clock was set back.
   */
  private static boolean runsSince(ContainerView container, @Nullable Instant time) {
    Instant started = container.startedAt();
    return container.phase() == ContainerView.Phase.RUNNING
        && (started == null
            || time == null
            || !started.isAfter(time)
            || started.isAfter(Instant.now()));
  }

  /**
   * Whether the spec names the container directly, not through a service. The task is not stopped
   * when such a container ends, because nothing would replace that container.
   */
  private static boolean isNamedInSpec(AssignedTask task, String container) {
    return declaredOptions(task).containsValue("container:" + container);
  }

  private String requireContainer(AssignedTask task, ContainerOption option, String service) {
    return findContainer(task, option, service)
        .orElseThrow(() -> EngineException.unavailable(waitMessage(service)));
  }

  /** Finds a container of the service on this node. For volumes, a stopped one will do. */
  private Optional<String> findContainer(
      AssignedTask task, ContainerOption option, String service) {
    return engine
        .list(Map.of(TaskLabels.SERVICE_NAME, service, TaskLabels.NODE_ID, task.nodeId().value()))
        .stream()
        // Checks the name too, because docker commit copies a task's labels to an image.
        .filter(each -> each.name().equals(each.label(TaskLabels.TASK_NAME)))
        .filter(each -> each.running() || option == ContainerOption.VOLUMES_FROM)
        .min(Comparator.comparing(each -> !each.running()))
        .map(ContainerSummary::id);
  }

  private static String waitMessage(String service) {
    return "waiting for a container of " + service + " on this node";
  }
}
