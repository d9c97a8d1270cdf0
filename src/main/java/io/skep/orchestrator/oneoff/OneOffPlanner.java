package io.skep.orchestrator.oneoff;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.Attachment;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.VolumeWait;
import io.skep.state.LoggedEvent;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops and removes the one-off tasks ({@code skep run}) of a service, their owner, based on the
 * swarm's state (the view). It never creates or starts a task, so no command runs twice.
 */
public final class OneOffPlanner implements Planner<ServiceId> {
  /** How long the container of a finished detached command is kept, so its output can be read. */
  private static final Duration DETACHED_RETENTION = Duration.ofHours(1);

  private static final int MAX_RETAINED = 32;

  /** How long a command waits for a cluster volume; limited because a user is waiting. */
  private static final Duration VOLUME_TIMEOUT = Duration.ofMinutes(2);

  private final Function<TaskId, Duration> leaseLeft; // until its client counts as disconnected

  public OneOffPlanner(Function<TaskId, Duration> leaseLeft) {
    this.leaseLeft = leaseLeft;
  }

  @Override
  public String name() {
    return "one-offs";
  }

  @Override
  public Plan plan(SwarmView view, ServiceId owner, Instant now) {
    List<PlannedCommand> commands = new ArrayList<>();
    List<Instant> deadlines = new ArrayList<>();
    int retainable = MAX_RETAINED; // finished tasks; the loop meets the newest first
    for (TaskId id : OneOffs.of(view, owner)) {
      Versioned<Task> entry = view.task(id).orElseThrow();
      Task task = entry.value();
      if (task.desired() == TaskState.REMOVE) {
        continue;
      }
      if (VolumeWait.reasonOf(task).isPresent() && !areVolumesMounted(view, id, task)) {
        Instant end = task.createdAt().plus(VOLUME_TIMEOUT);
        if (!now.isBefore(end)) {
          commands.add(rejectAfterTimeout(id, entry, now));
          continue;
        }
        deadlines.add(end);
      }
      // Remove the task when its client, its service or its retention time is gone.
      Instant removeAt = null;
      if (needsClient(task)) {
        removeAt = now.plus(leaseLeft.apply(id));
      } else if (view.service(owner).isEmpty()) {
        removeAt = now;
      } else if (task.endedAt() != null) {
        removeAt = retainable-- > 0 ? task.endedAt().plus(DETACHED_RETENTION) : now;
      }
      if (removeAt != null && !removeAt.isAfter(now)) {
        commands.add(setDesiredState(id, TaskState.REMOVE, entry.index()));
      } else {
        Optional.ofNullable(removeAt).ifPresent(deadlines::add);
        drainInGracePeriod(view, task, now)
            .ifPresentOrElse(
                drain -> drain.finiteDeadline().ifPresent(deadlines::add),
                () ->
                    causeOfStop(view, entry)
                        .ifPresent(
                            cause -> commands.add(setDesiredState(id, TaskState.SHUTDOWN, cause))));
      }
    }
    return new Plan(commands, deadlines.stream().min(Comparator.naturalOrder()).orElse(null));
  }

  /** Checks the mounts, because a task's status still shows the wait during the image pull. */
  private static boolean areVolumesMounted(SwarmView view, TaskId id, Task task) {
    return task.volumes().stream()
        .allMatch(
            each ->
                view.shared().volumes().get(each.id()).stream()
                    .flatMap(volume -> volume.attachments().stream())
                    .anyMatch(it -> it.phase() == Attachment.Phase.MOUNTED && it.hasGrantFor(id)));
  }

  private static PlannedCommand rejectAfterTimeout(TaskId id, Versioned<Task> entry, Instant now) {
    String why =
        "the command was not started after %d minutes of %s"
            .formatted(VOLUME_TIMEOUT.toMinutes(), entry.value().status().err());
    TaskStatus status = new TaskStatus(now, TaskState.REJECTED, "preparing", why, null, null);
    return new PlannedCommand.ToTask(id, new TaskCommand.SetTaskStatus(status), entry.index());
  }

  /** Returns the drain of the task's node while it still lets the command finish, like a job. */
  private static Optional<NodeDrain> drainInGracePeriod(SwarmView view, Task task, Instant now) {
    boolean mayContinue =
        task.isRunnable()
            && !Interruption.isNodeLost(view, task)
            && view.service(OneOffNames.realServiceId(task.serviceId())).isPresent();
    return NodeDrain.of(view, task.nodeId()).filter(drain -> mayContinue && !drain.isOver(now));
  }

  /** Whether the task is removed when its client goes: always, unless detached and started. */
  private static boolean needsClient(Task task) {
    return !OneOffNames.DETACHED.equals(task.serviceLabels().get(OneOffNames.LABEL))
        || task.desired() == TaskState.READY
        || task.nodeId() == null;
  }

  /** Returns the log index of the event because of which the task must stop, if any. */
  private static Optional<Long> causeOfStop(SwarmView view, Versioned<Task> entry) {
    Task task = entry.value();
    if (task.isRunnable()) {
      return Interruption.of(view, entry).map(Interruption::cause);
    }
    // A task that a manager has rejected may still have a running container to stop.
    return task.state() == TaskState.REJECTED && TaskState.SHUTDOWN.isAfter(task.desired())
        ? Optional.of(entry.index())
        : Optional.empty();
  }

  private static PlannedCommand setDesiredState(TaskId id, TaskState state, long cause) {
    return new PlannedCommand.ToTask(id, new SetDesiredState(state), cause);
  }

  @Override
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case ServiceEvent.ServiceRemoved _ -> Set.of(new ServiceId(event.id()));
      case TaskEvent _ -> ownersOf(after, Set.of(new TaskId(event.id())));
      case NodeEvent _ -> ownersOf(after, after.tasksOn(new NodeId(event.id())));
      default -> Set.of();
    };
  }

  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    return owners(view.tasksByService().keySet().stream());
  }

  private static Set<ServiceId> ownersOf(SwarmView view, Set<TaskId> tasks) {
    return owners(
        tasks.stream().flatMap(id -> view.task(id).stream()).map(task -> task.value().serviceId()));
  }

  private static Set<ServiceId> owners(Stream<ServiceId> ofTasks) {
    return ofTasks
        .filter(OneOffNames::isOneOff)
        .map(OneOffNames::realServiceId)
        .collect(Collectors.toSet());
  }
}
