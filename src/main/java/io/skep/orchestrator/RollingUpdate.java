package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateState;
import io.skep.state.BlockedNodes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Updates the slots (replicas) of a service to its current spec, a few at a time, by the rules of
 * SwarmKit's updater. An {@link UpdateLoad} counts the slots that take up the update's parallelism.
 * A task is "wanted" if it should run, and "serving" if it also runs and is healthy.
 *
 * <p>Stateless: the progress of an update is derived from the tasks that it has created, and from
 * when they started and ended. So an update continues after a change of leader, and a new spec
 * supersedes it.
 */
final class RollingUpdate {
  private static final UpdateConfig DEFAULT_CONFIG = UpdateConfig.of(0);

  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final SpecDrift specDrift;
  private final UpdateConfig config;
  private final UpdateTransitions transitions;
  private final UpdateTimeout timeout;
  private final UpdateFailures failures;
  private final BlockedNodes blockedNodes;

  RollingUpdate(ServiceContext service, RestartSupervisor restartSupervisor) {
    this.service = service;
    this.restartSupervisor = restartSupervisor;
    this.blockedNodes = new BlockedNodes(service.view());
    this.specDrift = new SpecDrift(service);
    UpdateConfig configured = service.service().rolloutConfig();
    this.config = configured == null ? DEFAULT_CONFIG : configured;
    this.timeout = new UpdateTimeout(service);
    this.failures = new UpdateFailures(timeout, config);
    this.transitions =
        new UpdateTransitions(service, service.service().updateStatus(), config, timeout);
  }

  private boolean isPaused() {
    return service.service().hasPausedUpdate();
  }

  boolean isInProgress() {
    return transitions.isState(UpdateState.UPDATING)
        || transitions.isState(UpdateState.ROLLBACK_STARTED);
  }

  boolean isStartFirst() {
    return service.view().startsFirst(service.service());
  }

  /**
   * Whether the slot needs no new task: it has a task that should run, or its last task has ended
   * and may not restart. A rollback replaces the latter too, so that it always converges.
   */
  boolean needsNoNewTask(SlotTasks slot) {
    if (!slot.wantedTasks().isEmpty()) {
      return true;
    }
    return slot.newest().task().desired() != TaskState.REMOVE
        && !transitions.isState(UpdateState.ROLLBACK_STARTED)
        && !restartSupervisor.mayRestart(slot, slot.newest())
        && !awaitsStart(slot);
  }

  /**
   * Whether the slot has had no task since its stopped service was started again. It then gets one
   * under any restart policy, unless its last task completed successfully.
   */
  boolean awaitsStart(SlotTasks slot) {
    Task last = slot.newest().task();
    return last.revision() < service.service().automation().startedRevision()
        && last.desired() == TaskState.SHUTDOWN
        && (last.outcome() != TaskOutcome.COMPLETED
            || RestartPolicy.of(last.spec()).alwaysRestarts());
  }

  /** Plans the next steps. Failures also count in {@code refilled} slots, which get a new task. */
  void plan(List<SlotTasks> slots, List<SlotTasks> refilled) {
    plan(slots, refilled, UpdateLoad.NONE);
  }

  /** Plans for some of the slots, given the load of the others. */
  void plan(List<SlotTasks> slots, List<SlotTasks> refilled, UpdateLoad otherLoad) {
    if (isPaused()) {
      stopSurplus(slots);
      return;
    }
    List<SlotTasks> toUpdate = slots.stream().filter(this::needsUpdate).toList();
    List<SlotTasks> all = Stream.concat(slots.stream(), refilled.stream()).toList();
    if (transitions.status() == null && !tasksOfUpdate(all).isEmpty()) {
      // An earlier plan stored the update's tasks, but not its status. Begin the update first, so
      // that the tasks' failures count before it continues.
      transitions.begin();
      stopSurplus(slots);
      return;
    }
    if (isInProgress() && failIfTooManyFailures(all, otherLoad)) {
      return;
    }
    if (isInProgress() && toUpdate.stream().allMatch(this::hasTimedOut)) {
      transitions.complete(tasksOfUpdate(slots));
    }
    if (toUpdate.isEmpty()) {
      return;
    }
    if (transitions.status() == null && toUpdate.stream().anyMatch(this::isOutdated)) {
      transitions.begin();
    }
    toUpdate.forEach(this::stopSurplusIn);
    // An image that is in no registry must first be copied to the nodes.
    if (ImageWait.awaitedImage(service.view(), service.id(), service.service()).isEmpty()) {
      startNextSlots(slots, otherLoad);
    }
  }

  /** Plans for this slot alone and returns its load; empty if it has a failure that counts. */
  Optional<UpdateLoad> planSingleSlot(SlotTasks slot) {
    List<SlotTasks> single = List.of(slot);
    stopSurplus(single);
    return failures.firstOverMaxRatio(failedIn(slot), 0).isPresent()
        ? Optional.empty()
        // Adds the number of affected slots.
        : Optional.of(load(single).plus(new UpdateLoad(0, 0, 0, countAffected(single))));
  }

  void stopSurplus(List<SlotTasks> slots) {
    slots.forEach(this::stopSurplusIn);
  }

  /** Whether the task has run for the monitor period. If not yet, schedules a new plan for then. */
  private boolean hasPassedMonitor(SlotTask task) {
    Instant since = task.task().runningAt();
    return since != null
        && task.task().isServing()
        && !isBeingReplaced(task)
        && service.isDueElseSchedule(since.plus(config.monitorOrDefault()));
  }

  /** Returns the tasks that represent the slot: those that should run, or else the last one. */
  private static List<SlotTask> currentTasks(SlotTasks slot) {
    List<SlotTask> desiredTasks = slot.wantedTasks();
    return desiredTasks.isEmpty() ? List.of(slot.newest()) : desiredTasks;
  }

  /** Whether the slot is outdated or has a surplus task, which a restart may also leave. */
  private boolean needsUpdate(SlotTasks slot) {
    List<SlotTask> current = currentTasks(slot);
    return current.size() > 1 || specDrift.isOutdated(current.getFirst());
  }

  private boolean isOutdated(SlotTasks slot) {
    return currentTasks(slot).stream().anyMatch(specDrift::isOutdated);
  }

  private List<SlotTask> upToDateTasks(SlotTasks slot) {
    return slot.wantedTasks().stream().filter(task -> !specDrift.isOutdated(task)).toList();
  }

  /** Whether the slot's new task has missed its deadline. The old one stays until the new runs. */
  private boolean hasTimedOut(SlotTasks slot) {
    List<SlotTask> upToDate = upToDateTasks(slot);
    return upToDate.stream().noneMatch(task -> task.task().state() == TaskState.RUNNING)
        && timeout.hasSlotTimedOut(tasksOfUpdate(slot), upToDate);
  }

  /**
   * Returns the failed tasks that the update has created in the slot. If there are none and the
   * slot is still outdated at its deadline, returns its new task, even one from a restart.
   */
  private List<SlotTask> failedIn(SlotTasks slot) {
    List<SlotTask> created = tasksOfUpdate(slot);
    List<SlotTask> failed = created.stream().filter(failures::hasFailed).toList();
    boolean isLate =
        failed.isEmpty()
            && slot.wantedTasks().stream()
                .anyMatch(task -> specDrift.isOutdated(task) && !isBeingReplaced(task))
            && hasTimedOut(slot);
    return isLate ? List.of(bestUpToDateTask(slot).orElseGet(created::getLast)) : failed;
  }

  private List<SlotTask> tasksOfUpdate(List<SlotTasks> slots) {
    return slots.stream().flatMap(slot -> tasksOfUpdate(slot).stream()).toList();
  }

  private List<SlotTask> tasksOfUpdate(SlotTasks slot) {
    return slot.tasks().stream().filter(this::isOfUpdate).toList();
  }

  private boolean isOfUpdate(SlotTask task) {
    return task.isMadeByUpdate()
        ? task.task().revision() == service.service().revision()
        : CanaryOutcome.isPromoted(service.service(), task);
  }

  /** Whether the task is being replaced, because it has ended or must leave its node. */
  private boolean isBeingReplaced(SlotTask task) {
    return task.hasEnded() || service.mustVacate(task.task().nodeId());
  }

  /**
   * Leaves a slot at most two tasks: one of the current spec, and the most advanced other one while
   * that is needed. Otherwise a quick series of updates would fill the slot with tasks.
   *
   * <p>If neither finds a node, a paused update stops its new task, so that the next free capacity
   * does not go to the spec that caused the pause.
   */
  private void stopSurplusIn(SlotTasks slot) {
    List<SlotTask> desiredTasks = slot.wantedTasks();
    if (desiredTasks.size() < 2) {
      return;
    }
    SlotTask newTask = bestUpToDateTask(slot).orElse(null);
    SlotTask old = closestToRunning(desiredTasks.stream().filter(task -> !task.equals(newTask)));
    boolean isEarly = newTask != null && isBeforeItsTurn(slot, old, newTask);
    boolean keepsOld = newTask == null || isEarly || needsOld(slot, old, newTask);
    boolean keepsNew =
        newTask != null
            && !isEarly
            && !(isPaused() && old.isUnplaceable() && newTask.isUnplaceable());
    long cause = // the log index of the event that is recorded as the reason for stopping
        newTask != null && isStartFirst() && isRunning(newTask)
            ? newTask.versioned().index()
            : service.desiredStateIndex();
    desiredTasks.stream()
        .filter(task -> !(keepsOld && task.equals(old)) && !(keepsNew && task.equals(newTask)))
        .forEach(task -> service.plan().setDesired(task, TaskState.SHUTDOWN, cause));
  }

  /**
   * Whether a stop-first update has found a waiting new task beside a running old one, left by an
   * earlier start-first update. The new task is then stopped and the slot waits for its turn,
   * because otherwise all such slots would lose their running tasks at the same time.
   */
  private boolean isBeforeItsTurn(SlotTasks slot, SlotTask old, SlotTask newTask) {
    return !isPaused()
        && !isStartFirst()
        && tasksOfUpdate(slot).isEmpty()
        && isRunning(old)
        && specDrift.isOutdated(old)
        && !isRunning(newTask)
        && !holdsDataOnBlockedNode(slot);
  }

  /**
   * Whether the old task stays beside the new one. With start-first order, an old task that has a
   * node stays until the new one runs. In a paused update it stays until the new one has passed the
   * monitor period, because the new tasks may have caused the pause.
   */
  private boolean needsOld(SlotTasks slot, SlotTask old, SlotTask newTask) {
    if (isPaused()) {
      return !hasPassedMonitor(newTask);
    }
    boolean needsOldResources = newTask.task().waitsForPredecessor();
    boolean waitsForData =
        newTask.task().state() == TaskState.PENDING && holdsDataOnBlockedNode(slot);
    boolean overlaps = (isStartFirst() || waitsForData) && !needsOldResources;
    return overlaps && !isRunning(newTask) && old.task().state() != TaskState.PENDING;
  }

  /** Of several equally advanced tasks, returns the newest. */
  private SlotTask closestToRunning(Stream<SlotTask> tasks) {
    return tasks
        .max(
            Comparator.comparing((SlotTask task) -> !isBeingReplaced(task))
                .thenComparing(task -> task.task().state())
                .thenComparingLong(task -> task.versioned().createdIndex()))
        .orElseThrow();
  }

  /** Whether the slot runs with local volumes on a node too unhealthy to start its next task. */
  private boolean holdsDataOnBlockedNode(SlotTasks slot) {
    return slot.wantedTasks().stream()
        .anyMatch(
            task ->
                isRunning(task)
                    && blockedNodes.holdsDataOnBlockedNode(task.task(), service.service().spec()));
  }

  private Optional<SlotTask> bestUpToDateTask(SlotTasks slot) {
    return upToDateTasks(slot).stream()
        .max(
            Comparator.comparing((SlotTask task) -> !isBeingReplaced(task))
                .thenComparing(task -> task.task().desired())
                .thenComparingLong(task -> -task.versioned().createdIndex()));
  }

  /** Whether the task is running on a node where it may stay. */
  private boolean isRunning(SlotTask task) {
    return task.task().state() == TaskState.RUNNING && !isBeingReplaced(task);
  }

  /** Creates new tasks for outdated slots, as far as parallelism and delay allow. */
  private void startNextSlots(List<SlotTasks> slots, UpdateLoad otherLoad) {
    long freeParallelism = parallelism() - load(slots).plus(otherLoad).inProgress();
    List<SlotTasks> waiting =
        slots.stream()
            .filter(this::awaitsUpdate)
            .sorted(Comparator.comparing(SlotTasks::isRunning))
            .toList();
    for (SlotTasks slot : waiting) {
      if (freeParallelism-- <= 0) {
        return;
      }
      if (slot.wantedTasks().stream().anyMatch(service.plan()::changesDesiredState)) {
        continue;
      }
      service.createReadyTask(
          slot.slot().number(),
          slot.slot().node(),
          service.now(),
          null,
          service.desiredStateIndex());
      if (!isStartFirst() && !holdsDataOnBlockedNode(slot)) {
        slot.wantedTasks()
            .forEach(
                task ->
                    service
                        .plan()
                        .setDesired(task, TaskState.SHUTDOWN, service.desiredStateIndex()));
      }
    }
  }

  long parallelism() {
    return config.parallelism() == 0 ? Long.MAX_VALUE : config.parallelism();
  }

  /** Whether the slot is outdated and has no new task yet. */
  boolean awaitsUpdate(SlotTasks slot) {
    return needsUpdate(slot) && upToDateTasks(slot).isEmpty() && !hasTimedOut(slot);
  }

  private UpdateLoad load(List<SlotTasks> slots) {
    long awaitingEarlier = slots.stream().filter(this::awaitsEarlierTask).count();
    return new UpdateParallelism(service, this::tasksOfUpdate, timeout, config.delay())
        .load(slots)
        .plus(new UpdateLoad(awaitingEarlier, 0, 0, 0));
  }

  /**
   * Whether the slot waits for a task that an earlier update created beside a running old one. Such
   * a slot counts against the parallelism, or each resumed update would start one more slot.
   */
  private boolean awaitsEarlierTask(SlotTasks slot) {
    return tasksOfUpdate(slot).isEmpty()
        && slot.wantedTasks().stream()
            .anyMatch(task -> isRunning(task) && specDrift.isOutdated(task))
        && upToDateTasks(slot).stream()
            .anyMatch(task -> task.isMadeByUpdate() && !isBeingReplaced(task) && !isRunning(task))
        && !hasTimedOut(slot);
  }

  private long countAffected(List<SlotTasks> slots) {
    return slots.stream()
        .filter(slot -> needsUpdate(slot) || !tasksOfUpdate(slot).isEmpty())
        .count();
  }

  private boolean failIfTooManyFailures(List<SlotTasks> slots, UpdateLoad otherLoad) {
    long affected = countAffected(slots) + otherLoad.affected();
    List<SlotTask> failed = slots.stream().flatMap(slot -> failedIn(slot).stream()).toList();
    SlotTask decisive = failures.firstOverMaxRatio(failed, affected).orElse(null);
    if (decisive != null) {
      transitions.fail(decisive, isOfUpdate(decisive) && failures.endedEarly(decisive));
    }
    return decisive != null;
  }
}
