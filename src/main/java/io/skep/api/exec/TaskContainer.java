package io.skep.api.exec;

import io.skep.api.http.ApiException;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.state.ComposeStacks;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The container of a task. Managers choose its name; its ID is only what the node reports. */
public record TaskContainer(String name, String id, NodeId node, Task task) {
  private static final Pattern ID = Pattern.compile("[0-9a-f]{1,64}");

  /** Shorter prefixes match only local containers, so that a name like {@code db} is not an ID. */
  private static final int MIN_ID_PREFIX_LENGTH = 4;

  /** What precedes the slot in the name of a one-off ({@code skep run}) task, as in web.run.1. */
  private static final String ONE_OFF_INFIX = "run.";

  /** Ranks a slot's containers: running first, then those that have run, then the newest. */
  private static final Comparator<TaskContainer> SLOT_PREFERENCE =
      Comparator.comparing((TaskContainer each) -> each.task.state() == TaskState.RUNNING)
          .thenComparing(each -> each.task.state().isAfter(TaskState.READY))
          .thenComparing(each -> each.task.createdAt());

  public static Optional<TaskContainer> of(SwarmView view, TaskId id) {
    return view.task(id)
        .map(Versioned::value)
        .flatMap(
            task -> {
              NodeId node = task.nodeId();
              return node == null
                  ? Optional.empty()
                  : idOf(task)
                      .map(container -> new TaskContainer(task.name(id), container, node, task));
            });
  }

  public static Optional<String> idOf(Task task) {
    return Optional.ofNullable(task.status().containerStatus())
        .map(ContainerStatus::containerId)
        .filter(id -> !id.isEmpty());
  }

  /** Returns the current container of each slot of a service. */
  public static List<TaskContainer> current(SwarmView view, ServiceId service) {
    ComposeStacks stacks = new ComposeStacks(view);
    return ofAll(view, view.tasksOf(service).stream())
        .filter(each -> each.task.desired() != TaskState.REMOVE)
        .collect(
            Collectors.toMap(
                each -> stacks.isGlobal(each.task) ? each.node.value() : each.task.slotName(),
                each -> each,
                BinaryOperator.maxBy(SLOT_PREFERENCE),
                TreeMap::new))
        .values()
        .stream()
        .map(each -> each.withCurrentOwner(view))
        .toList();
  }

  /** Finds a container by ID prefix; throws {@link ApiException} 400 if several match. */
  public static Optional<TaskContainer> withId(
      SwarmView view, String idPrefix, Predicate<NodeId> isLocal) {
    if (!ID.matcher(idPrefix).matches()) {
      return Optional.empty();
    }
    List<TaskContainer> found =
        view.tasks().entrySet().stream()
            .filter(
                each ->
                    idOf(each.getValue().value()).filter(id -> id.startsWith(idPrefix)).isPresent())
            .flatMap(each -> of(view, each.getKey()).stream())
            .filter(each -> idPrefix.length() >= MIN_ID_PREFIX_LENGTH || isLocal.test(each.node))
            .map(each -> each.withCurrentOwner(view))
            .distinct()
            .toList();
    if (found.size() > 1 && idPrefix.length() >= MIN_ID_PREFIX_LENGTH) {
      throw new ApiException(400, "multiple IDs found with provided prefix: " + idPrefix);
    }
    return found.stream().findFirst();
  }

  /**
   * Finds a container by its name, by its slot ({@code web.1} or {@code web.HOSTNAME}), or by the
   * name that Compose would give it. All tasks of a global service have the same Compose name; the
   * task on this node is preferred.
   */
  static Optional<TaskContainer> named(
      SwarmView view, String requestedName, Predicate<NodeId> isLocal) {
    return inSlot(view, requestedName)
        .or(
            () ->
                ofAll(view, new ComposeStacks(view).tasksByContainerName(requestedName).stream())
                    .max(
                        Comparator.comparing(
                                (TaskContainer each) ->
                                    each.task.slot() == 0 // Slot 0: a global service.
                                        && each.task.isRunning()
                                        && isLocal.test(each.node))
                            .thenComparing(SLOT_PREFERENCE)))
        .map(each -> each.withCurrentOwner(view));
  }

  private static Optional<TaskContainer> inSlot(SwarmView view, String requestedName) {
    String[] parts = requestedName.split("\\.", 2);
    Stream<TaskId> tasks =
        view.serviceNamed(parts[0]).filter(service -> parts.length == 2).stream()
            .flatMap(
                service ->
                    (parts[1].startsWith(ONE_OFF_INFIX)
                        ? Stream.concat(
                            view.tasksOf(service).stream(), OneOffs.of(view, service).stream())
                        : view.tasksOf(service).stream()));
    return ofAll(view, tasks)
        .filter(each -> each.name.equals(requestedName) || each.isInSlot(view, parts[1]))
        .max(SLOT_PREFERENCE);
  }

  private static Stream<TaskContainer> ofAll(SwarmView view, Stream<TaskId> tasks) {
    return tasks.flatMap(id -> of(view, id).stream());
  }

  /** Returns the container under its current task: a slot's next task may reuse and rename it. */
  private TaskContainer withCurrentOwner(SwarmView view) {
    TaskId taskId = new TaskId(name.substring(name.lastIndexOf('.') + 1));
    return of(view, new SlotContainers(view).containerOwner(taskId)).orElse(this);
  }

  private boolean isInSlot(SwarmView view, String slotText) {
    String slot =
        OneOffNames.isOneOff(task.serviceId())
            ? slotText.substring(ONE_OFF_INFIX.length())
            : slotText;
    return task.slot() > 0
        ? slot.equals(Long.toString(task.slot()))
        : slot.equals(node.value())
            || view.node(node)
                .filter(each -> ObjectLookup.hostname(each.value()).equals(slot))
                .isPresent();
  }
}
