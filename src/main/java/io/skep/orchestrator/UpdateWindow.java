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
 * Plans a rolling update incrementally. A slot is <i>idle</i> while a plan for it alone has no
 * commands. Plans then see only its {@link UpdateLoad} counters, until one of its tasks changes, a
 * time that it waits for arrives, or its turn in the update is near.
 */
final class UpdateWindow implements Window {
  private final ServiceId service;
  private final boolean global;
  private final Map<Slot, Set<TaskId>> tasks = new HashMap<>();
  private final Set<Slot> moving = new TreeSet<>(SlotTasks.ORDER);
  private final Map<Slot, Rest> resting = new HashMap<>();

  /** The idle slots that have yet to be updated, in update order. */
  private final SortedSet<Rest> waiting =
      new TreeSet<>(Comparator.comparing(Rest::runs).thenComparing(Rest::slot, SlotTasks.ORDER));

  private final SortedSet<Rest> timed =
      new TreeSet<>(Comparator.comparing(Rest::until).thenComparing(Rest::slot, SlotTasks.ORDER));
  private UpdateLoad restingLoad = UpdateLoad.NONE;

  private record Rest(Slot slot, UpdateLoad load, boolean runs, Instant until) {}

  /** {@code slots} are those that the last full plan passed to the update. */
  UpdateWindow(ServiceId service, boolean global, List<SlotTasks> slots) {
    this.service = service;
    this.global = global;
    for (SlotTasks slot : slots) {
      tasks.put(
          slot.slot(),
          slot.tasks().stream().map(SlotTask::id).collect(Collectors.toCollection(HashSet::new)));
    }
    moving.addAll(tasks.keySet());
  }

  @Override
  public boolean follow(TaskId id, Task task) {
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
    Rest rest = resting.remove(slot);
    if (rest != null) {
      waiting.remove(rest);
      timed.remove(rest);
      restingLoad = restingLoad.minus(rest.load());
      moving.add(slot);
    }
  }

  @Override
  public boolean draft(ServiceContext context) {
    RestartSupervisor restarts = new RestartSupervisor(context);
    RollingUpdate update = new RollingUpdate(context, restarts);
    if (!update.isUnderWay()) {
      return false;
    }
    while (!timed.isEmpty() && !context.now().isBefore(timed.getFirst().until())) {
      wake(timed.getFirst().slot());
    }
    for (Slot each : List.copyOf(moving)) {
      SlotTasks slot = read(context, each);
      if (!update.isOccupied(slot)) {
        return false;
      }
      tryToRest(context.withNewDraft(), slot);
    }
    if (waiting.isEmpty()) {
      return false;
    }
    waiting.stream().limit(update.places()).map(Rest::slot).toList().forEach(this::wake);
    List<SlotTasks> shown = moving.stream().map(slot -> read(context, slot)).toList();
    shown.forEach(slot -> restarts.tend(slot, update.isStartFirst()));
    update.draft(shown, List.of(), restingLoad);
    if (!timed.isEmpty()) {
      context.draft().wakeAt(timed.getFirst().until());
    }
    return true;
  }

  private SlotTasks read(ServiceContext context, Slot slot) {
    return SlotTasks.of(context.view(), slot, Objects.requireNonNull(tasks.get(slot)));
  }

  private void tryToRest(ServiceContext trial, SlotTasks slot) {
    RestartSupervisor restarts = new RestartSupervisor(trial);
    RollingUpdate update = new RollingUpdate(trial, restarts);
    restarts.tend(slot, update.isStartFirst());
    UpdateLoad load = update.draftAlone(slot).orElse(null);
    boolean waits = update.isWaiting(slot);
    Plan plan = trial.draft().done();
    if (load == null || !plan.orders().isEmpty()) {
      return;
    }
    Rest rest =
        new Rest(
            slot.slot(),
            load,
            slot.isRunning(),
            Objects.requireNonNullElse(plan.wakeAt(), Instant.MAX));
    moving.remove(slot.slot());
    resting.put(slot.slot(), rest);
    restingLoad = restingLoad.plus(load);
    if (waits) {
      waiting.add(rest);
    }
    if (plan.wakeAt() != null) {
      timed.add(rest);
    }
  }
}
