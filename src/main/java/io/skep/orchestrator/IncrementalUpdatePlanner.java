package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.state.Slot;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Plans a rolling update incrementally. A slot (replica) is <i>idle</i> while a plan for it alone
 * has no commands. Plans then see only its {@link UpdateLoad}, the counters that limit parallelism,
 * until one of its tasks changes, a time that it waits for arrives, or its turn is near.
 */
final class IncrementalUpdatePlanner implements IncrementalPlanner {
  private final ServiceId service;
  private final boolean global;
  private final Map<Slot, Set<TaskId>> tasks = new HashMap<>();
  private final Set<Slot> active = new TreeSet<>(SlotTasks.ORDER); // the slots that are not idle
  private final Map<Slot, IdleSlot> idle = new HashMap<>();

  /** The idle slots that have yet to be updated, in update order. */
  private final SortedSet<IdleSlot> waiting =
      new TreeSet<>(
          Comparator.comparing(IdleSlot::running).thenComparing(IdleSlot::slot, SlotTasks.ORDER));

  private final SortedSet<IdleSlot> byWakeTime =
      new TreeSet<>(
          Comparator.comparing(IdleSlot::wakeAt).thenComparing(IdleSlot::slot, SlotTasks.ORDER));
  private UpdateLoad idleLoad = UpdateLoad.NONE;

  private record IdleSlot(Slot slot, UpdateLoad load, boolean running, Instant wakeAt) {}

  /** Starts with the slots that the last plan over all slots gave to the rolling update. */
  IncrementalUpdatePlanner(ServiceId service, boolean global, List<SlotTasks> slots) {
    this.service = service;
    this.global = global;
    for (SlotTasks slot : slots) {
      tasks.put(
          slot.slot(),
          slot.tasks().stream().map(SlotTask::id).collect(Collectors.toCollection(HashSet::new)));
    }
    active.addAll(tasks.keySet());
  }

  @Override
  public boolean onTaskChanged(TaskId id, Task task) {
    Slot slot = global ? new Slot(service, 0, task.nodeId()) : new Slot(service, task.slot(), null);
    Set<TaskId> ids = tasks.get(slot);
    if (ids == null) {
      return false;
    }
    ids.add(id);
    wake(slot);
    return true;
  }

  private void wake(Slot slot) {
    IdleSlot idleSlot = idle.remove(slot);
    if (idleSlot != null) {
      waiting.remove(idleSlot);
      byWakeTime.remove(idleSlot);
      idleLoad = idleLoad.minus(idleSlot.load());
      active.add(slot);
    }
  }

  /** Plans for the active slots and the next in line; false if all slots must be planned. */
  @Override
  public boolean planNextStep(ServiceContext context) {
    RestartSupervisor restarts = new RestartSupervisor(context);
    RollingUpdate update = new RollingUpdate(context, restarts);
    if (!update.isInProgress()) {
      return false;
    }
    while (!byWakeTime.isEmpty() && !context.now().isBefore(byWakeTime.getFirst().wakeAt())) {
      wake(byWakeTime.getFirst().slot());
    }
    for (Slot each : List.copyOf(active)) {
      SlotTasks slot = readSlot(context, each);
      if (!update.needsNoNewTask(slot)) {
        return false;
      }
      tryToIdle(context.forDryRun(), slot);
    }
    if (waiting.isEmpty()) {
      return false;
    }
    waiting.stream().limit(update.parallelism()).map(IdleSlot::slot).toList().forEach(this::wake);
    List<SlotTasks> activeSlots = active.stream().map(slot -> readSlot(context, slot)).toList();
    activeSlots.forEach(slot -> restarts.reconcile(slot, update.isStartFirst()));
    update.plan(activeSlots, List.of(), idleLoad);
    if (!byWakeTime.isEmpty()) {
      context.plan().wakeAt(byWakeTime.getFirst().wakeAt());
    }
    return true;
  }

  private SlotTasks readSlot(ServiceContext context, Slot slot) {
    return SlotTasks.of(context.view(), slot, Objects.requireNonNull(tasks.get(slot)));
  }

  private void tryToIdle(ServiceContext dryRun, SlotTasks slot) {
    RestartSupervisor restarts = new RestartSupervisor(dryRun);
    RollingUpdate update = new RollingUpdate(dryRun, restarts);
    restarts.reconcile(slot, update.isStartFirst());
    UpdateLoad load = update.planSingleSlot(slot).orElse(null);
    boolean awaitsUpdate = update.awaitsUpdate(slot);
    Plan plan = dryRun.plan().build();
    if (load == null || !plan.commands().isEmpty()) { // null: a task of the update has failed
      return;
    }
    IdleSlot idleSlot =
        new IdleSlot(
            slot.slot(),
            load,
            slot.isRunning(),
            Objects.requireNonNullElse(plan.wakeAt(), Instant.MAX));
    active.remove(slot.slot());
    idle.put(slot.slot(), idleSlot);
    idleLoad = idleLoad.plus(load);
    if (awaitsUpdate) {
      waiting.add(idleSlot);
    }
    if (plan.wakeAt() != null) {
      byWakeTime.add(idleSlot);
    }
  }
}
