package io.skep.orchestrator;

import io.skep.model.spec.TaskState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Plans a replicated service, so that it has one slot with a running task for each replica. */
final class ReplicatedPlan {
  private final CanaryPlan canaries;
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final RollingUpdate rollingUpdate;

  ReplicatedPlan(ServiceContext whole) {
    this.canaries = new CanaryPlan(whole);
    this.service = whole.stable();
    this.restartSupervisor = new RestartSupervisor(service);
    this.rollingUpdate = new RollingUpdate(service, restartSupervisor);
  }

  /**
   * Plans the service, and returns the slots for which later plans may be incremental. Returns none
   * during a drain or a canary phase, whose plans need all slots.
   */
  List<SlotTasks> draft() {
    List<SlotTasks> occupied = new ArrayList<>();
    List<SlotTasks> vacant = new ArrayList<>();
    List<Handover> handovers = new ArrayList<>();
    for (SlotTasks whole : canaries.setApart(SlotTasks.byNumber(service.view(), service.id()))) {
      handovers.addAll(Handover.in(service, whole));
      SlotTasks slot = Handover.hidden(service, whole);
      (rollingUpdate.isOccupied(slot) ? occupied : vacant).add(slot);
    }
    long asked = service.service().spec().replicas().orElse(1L);
    long present = occupied.size() + (long) vacant.size();
    long wanted = Math.min(asked, present + service.addable(asked - present));
    SlotChoice choice = SlotChoice.of(service.view(), service.service());
    List<SlotTasks> kept = choice.keep(occupied, wanted);
    Set<Long> keptNumbers = new HashSet<>();
    kept.forEach(slot -> keptNumbers.add(slot.slot().number()));
    occupied.stream()
        .filter(slot -> !keptNumbers.contains(slot.slot().number()))
        .forEach(this::remove);
    List<Long> stopped =
        vacant.stream()
            .filter(rollingUpdate::awaitsStart)
            .map(slot -> slot.slot().number())
            .toList();
    Set<Long> added = choice.fill(keptNumbers, stopped, wanted);
    added.forEach(number -> service.createFirst(number, null, service.desiredIndex()));
    List<SlotTasks> refilled =
        vacant.stream().filter(slot -> added.contains(slot.slot().number())).toList();
    vacant.stream().filter(slot -> !added.contains(slot.slot().number())).forEach(this::remove);
    kept.forEach(slot -> restartSupervisor.tend(slot, rollingUpdate.isStartFirst()));
    handovers.stream()
        .filter(each -> !keptNumbers.contains(each.old().task().slot()))
        .forEach(
            each ->
                service
                    .draft()
                    .desire(each.replacement(), TaskState.REMOVE, service.desiredIndex()));
    ReplicatedDrain drain = new ReplicatedDrain(service, kept, handovers);
    if (canaries.holdsUpdate()) {
      rollingUpdate.tidy(kept);
    } else {
      rollingUpdate.draft(kept, refilled, drain.load());
    }
    boolean drains = drain.isUnderWay();
    if (drains) {
      drain.draft();
    }
    if (canaries.holdsUpdate()) {
      canaries.draft(kept, added);
    }
    if (drains || canaries.holdsUpdate()) {
      return List.of();
    }
    return kept;
  }

  private void remove(SlotTasks slot) {
    slot.tasks()
        .forEach(task -> service.draft().desire(task, TaskState.REMOVE, service.desiredIndex()));
  }
}
