package io.skep.orchestrator;

import io.skep.model.spec.TaskState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Plans a replicated service, so that it has one numbered slot with a running task per replica.
 * Canaries (an update's first tasks) and handovers (a drain's replacements) have their own plans.
 */
final class ReplicatedPlan {
  private final CanaryPlan canaries;
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final RollingUpdate rollingUpdate;

  ReplicatedPlan(ServiceContext current) {
    this.canaries = new CanaryPlan(current);
    this.service = current.withStableSpec(); // the spec from before the canaries
    this.restartSupervisor = new RestartSupervisor(service);
    this.rollingUpdate = new RollingUpdate(service, restartSupervisor);
  }

  /** Plans all slots. Returns those that the next plan may handle incrementally, if any. */
  List<SlotTasks> plan() {
    List<SlotTasks> occupied = new ArrayList<>();
    List<SlotTasks> vacant = new ArrayList<>();
    List<Handover> handovers = new ArrayList<>();
    for (SlotTasks withReplacements :
        canaries.extractCanaries(SlotTasks.byNumber(service.view(), service.id()))) {
      handovers.addAll(Handover.findIn(service, withReplacements));
      SlotTasks slot =
          Handover.withoutReplacements(service, withReplacements); // hides a drain's new tasks
      (rollingUpdate.needsNoNewTask(slot) ? occupied : vacant).add(slot);
    }
    long replicas = service.service().spec().replicas().orElse(1L);
    long existingSlots = occupied.size() + (long) vacant.size();
    long desiredSlots =
        Math.min(replicas, existingSlots + service.allowedNewSlots(replicas - existingSlots));
    // Keep at most desiredSlots occupied slots, fill up with new tasks, and remove all other slots.
    SlotChoice choice = SlotChoice.of(service.view(), service.service());
    List<SlotTasks> retained = choice.selectToKeep(occupied, desiredSlots);
    Set<Long> retainedNumbers = new HashSet<>();
    retained.forEach(slot -> retainedNumbers.add(slot.slot().number()));
    occupied.stream()
        .filter(slot -> !retainedNumbers.contains(slot.slot().number()))
        .forEach(this::remove);
    List<Long> stopped =
        vacant.stream()
            // the service was stopped and has been started again
            .filter(rollingUpdate::awaitsStart)
            .map(slot -> slot.slot().number())
            .toList();
    Set<Long> added = choice.selectToFill(retainedNumbers, stopped, desiredSlots);
    added.forEach(number -> service.createAndStart(number, null, service.desiredStateIndex()));
    List<SlotTasks> refilled =
        vacant.stream().filter(slot -> added.contains(slot.slot().number())).toList();
    vacant.stream().filter(slot -> !added.contains(slot.slot().number())).forEach(this::remove);
    retained.forEach(slot -> restartSupervisor.reconcile(slot, rollingUpdate.isStartFirst()));
    handovers.stream()
        .filter(each -> !retainedNumbers.contains(each.old().task().slot()))
        .forEach(
            each ->
                service
                    .plan()
                    .setDesired(each.replacement(), TaskState.REMOVE, service.desiredStateIndex()));
    ReplicatedDrain drain = new ReplicatedDrain(service, retained, handovers);
    if (canaries.awaitsPromotion()) {
      rollingUpdate.stopSurplus(retained); // no update yet; only stops a slot's redundant tasks
    } else {
      rollingUpdate.plan(retained, refilled, drain.updateLoad());
    }
    boolean isDraining = drain.isInProgress();
    if (isDraining) {
      drain.plan();
    }
    if (canaries.awaitsPromotion()) {
      canaries.plan(retained, added);
    }
    if (isDraining || canaries.awaitsPromotion()) {
      return List.of();
    }
    return retained;
  }

  private void remove(SlotTasks slot) {
    slot.tasks()
        .forEach(
            task -> service.plan().setDesired(task, TaskState.REMOVE, service.desiredStateIndex()));
  }
}
