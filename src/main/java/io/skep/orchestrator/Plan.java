package io.skep.orchestrator;

import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commands to send now, in planning order; none depends on another's outcome. {@code wakeAt} is
 * when to plan again if no event comes first; null if only an event can change the plan.
 */
public record Plan(List<PlannedCommand> commands, @Nullable Instant wakeAt) {
  /** The longest timer for {@code wakeAt}; bounds how late a wall-clock jump is noticed. */
  public static final Duration MAX_WAKE_DELAY = Duration.ofMinutes(1);

  public Plan {
    commands = List.copyOf(commands);
  }

  /** Collects a plan. A {@code cause} is the log index of the triggering event. Not thread-safe. */
  static final class Builder {
    private final List<PlannedCommand> commands = new ArrayList<>();
    private final Set<TaskId> tasksWithStateChange = new HashSet<>();
    private final Set<Long> filledSlots = new HashSet<>();
    private final Map<TaskId, DrainWaitReason> drainWaits = new HashMap<>();
    private @Nullable Instant wakeAt;

    void create(TaskId id, TaskCreated task, long cause) {
      commands.add(new PlannedCommand.ToTask(id, new CreateTask(task), cause));
      filledSlots.add(task.slot());
    }

    boolean createsTaskIn(long slot) {
      return filledSlots.contains(slot);
    }

    void recordDrainWait(TaskId task, DrainWaitReason reason) {
      drainWaits.put(task, reason);
    }

    Optional<DrainWaitReason> drainWaitReason(TaskId task) {
      return Optional.ofNullable(drainWaits.get(task));
    }

    /** Sets the task's desired state, unless it already has that or a later one. */
    void setDesired(SlotTask task, TaskState desired, long cause) {
      if (desired.isAfter(task.task().desired()) && tasksWithStateChange.add(task.id())) {
        commands.add(new PlannedCommand.ToTask(task.id(), new SetDesiredState(desired), cause));
      }
    }

    void addTaskCommand(TaskId id, TaskCommand command, long cause) {
      commands.add(new PlannedCommand.ToTask(id, command, cause));
    }

    void add(PlannedCommand plannedCommand) {
      commands.add(plannedCommand);
    }

    boolean changesDesiredState(SlotTask task) {
      return tasksWithStateChange.contains(task.id());
    }

    /** Requests a new plan at this time, unless one is due earlier. */
    void wakeAt(Instant time) {
      if (wakeAt == null || time.isBefore(wakeAt)) {
        wakeAt = time;
      }
    }

    Plan build() {
      return new Plan(commands, wakeAt);
    }
  }
}
