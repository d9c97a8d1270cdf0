package io.skep.orchestrator;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Moves;
import io.skep.state.NodeDrain;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Moves the tasks of a replicated service off draining nodes, using the order, parallelism and
 * delay of its update settings. One plan covers all draining nodes, so they share the parallelism.
 * A task whose local volumes move to another node (a "data move") is replaced in the same way, but
 * immediately; {@code dataMoveStopIndex} is the event that orders it to stop.
 *
 * <p>Stateless: a {@link Handover}, the pair of an old task and its replacement, is a task move in
 * progress. When a node's drain deadline passes, or it goes down, {@link RestartSupervisor}
 * replaces its remaining tasks. A "cause" is the log index of the event that led to a command. A
 * slot is one replica. A task is wanted if it should run, and runnable if it also has not ended.
 */
final class ReplicatedDrain {
  /** The minimum delay before a failed replacement is retried, because retries are unlimited. */
  private static final Duration MIN_RETRY_DELAY = Duration.ofSeconds(5);

  private final ServiceContext service;
  private final RestartSupervisor restarts;
  private final DrainThrottle throttle;
  private final SpecDrift drift;
  private final List<SlotTasks> slots;
  private final List<Handover> handovers;

  /** The slots that are waiting for the update delay after a move. */
  private final Set<Long> slotsInDelay = new HashSet<>();

  /** The slots in that delay, plus those in which no task runs. */
  private final Set<Long> unavailableSlots = new HashSet<>();

  /** {@code slots} are those that the service keeps, without the handovers' replacements. */
  ReplicatedDrain(ServiceContext service, List<SlotTasks> slots, List<Handover> handovers) {
    this.service = service;
    this.restarts = new RestartSupervisor(service);
    this.throttle = new DrainThrottle(service);
    this.drift = new SpecDrift(service);
    this.slots = slots;
    this.handovers = handovers;
  }

  /** Counts the slots that a drain has stopped, so that an update does not stop the rest. */
  UpdateLoad updateLoad() {
    long down =
        slots.stream()
            .filter(slot -> isDrainReplacement(slot.newest()) && !slot.isRunning())
            .count();
    return new UpdateLoad(down, 0, 0, 0); // only "busy"
  }

  /** Whether the task replaces one from a drained node, and can be expected to run. */
  private boolean isDrainReplacement(SlotTask task) {
    TaskId old = task.task().replaces();
    return old != null
        && task.task().isRunnable()
        && !task.isUnplaceable()
        && service.view().task(old).filter(it -> service.isDrained(it.value().nodeId())).isPresent()
        && !drift.isOutdated(task);
  }

  boolean isInProgress() {
    return !handovers.isEmpty() || leavingTasks().findAny().isPresent() || updateLoad().busy() > 0;
  }

  private Stream<SlotTask> tasks() {
    return slots.stream().flatMap(slot -> slot.tasks().stream());
  }

  private Stream<SlotTask> leavingTasks() {
    return tasks().filter(this::isLeaving);
  }

  private boolean isLeaving(SlotTask task) {
    return task.task().isRunnable()
        && (service.isDraining(task.task().nodeId())
            || service.dataMoveStopIndex(task).isPresent());
  }

  /** Runs after the restart and update logic, and skips the tasks that those have handled. */
  void plan() {
    leavingTasks()
        .flatMap(task -> NodeDrain.of(service.view(), task.task().nodeId()).stream())
        .map(NodeDrain::since)
        .min(Instant::compareTo)
        .ifPresent(this::classifySlots);
    Map<TaskId, Handover> latestByOldTask = new LinkedHashMap<>();
    for (Handover each : handovers) {
      Handover earlier = latestByOldTask.put(each.old().id(), each);
      if (earlier != null) {
        stop(earlier.replacement(), earlier.replacement().versioned().index());
      }
    }
    latestByOldTask.values().stream()
        .filter(each -> hasNoPlannedChange(each.old()))
        .forEach(this::advance);
    Set<Long> movingSlots = new HashSet<>();
    handovers.forEach(each -> movingSlots.add(each.old().task().slot()));
    for (SlotTasks slot : slots) {
      for (SlotTask task : slot.tasks()) {
        if (isLeaving(task)
            && !latestByOldTask.containsKey(task.id())
            && hasNoPlannedChange(task)) {
          reasonToWait(slot, task, movingSlots)
              .ifPresentOrElse(
                  reason -> service.deferDrain(task, reason),
                  () -> beginHandover(task, movingSlots));
        }
      }
    }
  }

  private void classifySlots(Instant drainedAt) {
    for (SlotTasks slot : slots) {
      if (throttle.isInDelay(slot)) {
        slotsInDelay.add(slot.slot().number());
      } else if (throttle.isDown(slot, drainedAt)) {
        unavailableSlots.add(slot.slot().number());
      }
    }
    unavailableSlots.addAll(slotsInDelay);
  }

  private boolean hasNoPlannedChange(SlotTask task) {
    return !service.plan().changesDesiredState(task)
        && !service.plan().createsTaskIn(task.task().slot());
  }

  private Optional<DrainWaitReason> reasonToWait(
      SlotTasks slot, SlotTask task, Set<Long> movingSlots) {
    if (service.dataMoveStopIndex(task).isPresent()) {
      return Optional.empty();
    }
    if (Moves.dataDestination(service.view(), task.task()).isPresent()) {
      return Optional.of(DrainWaitReason.DATA_COPY);
    }
    if (throttle.staysForMaintenance(task)) { // it cannot move, and runs until the deadline
      return Optional.of(DrainWaitReason.MAINTENANCE);
    }
    if (!restarts.mayRestart(slot, task)) {
      return Optional.of(DrainWaitReason.NO_RESTART);
    }
    if (throttle.isMonitoredByUpdate(task)
        || slot.tasks().stream()
            .anyMatch(
                other -> !throttle.keepsRunning(other) && throttle.isMonitoredByUpdate(other))) {
      return Optional.of(DrainWaitReason.UPDATE_MONITOR);
    }
    if (!throttle.keepsRunning(task)) {
      return Optional.empty();
    }
    if (isParallelismUsedUp(movingSlots, slotsInDelay)) {
      return Optional.of(DrainWaitReason.PARALLELISM);
    }
    if (!throttle.startsFirst(task) && isParallelismUsedUp(movingSlots, unavailableSlots)) {
      return Optional.of(DrainWaitReason.OTHERS_UNHEALTHY);
    }
    return throttle.hasLocalData(task) ? reasonNotToStop(task) : Optional.empty();
  }

  private boolean isParallelismUsedUp(Set<Long> movingSlots, Set<Long> busySlots) {
    return movingSlots.size() + (long) busySlots.size() >= throttle.parallelism()
        && movingSlots.stream().filter(slot -> !busySlots.contains(slot)).count() + busySlots.size()
            >= throttle.parallelism();
  }

  private void beginHandover(SlotTask task, Set<Long> movingSlots) {
    Handover.begin(service, task, service.now(), cause(task));
    movingSlots.add(task.task().slot());
    service.deferDrain(task, DrainWaitReason.REPLACEMENT);
  }

  /** Takes a handover one step further: cancels it, retries it, or stops the old task. */
  private void advance(Handover handover) {
    SlotTask old = handover.old();
    SlotTask replacement = handover.replacement();
    NodeId target = replacement.task().nodeId();
    if (!isLeaving(old)) {
      stop(replacement, cause(old)); // The drain was cancelled.
      return;
    }
    service.deferDrain(old, DrainWaitReason.REPLACEMENT);
    if (service.dataMoveStopIndex(old).isPresent()) {
      stop(old, cause(old));
    } else if (drift.isOutdated(replacement) && !drift.isOutdated(old)) {
      // Only the placement has changed, which triggers no update. The next plan starts over.
      stop(replacement, service.desiredStateIndex());
    } else if (!throttle.keepsRunning(old)) {
      stop(old, cause(old));
    } else if (service.mustVacate(target) || service.isDraining(target)) {
      // The next plan starts over, so that the task never has two replacements that may run.
      stop(replacement, service.vacateCauseIndex(Objects.requireNonNull(target)));
    } else if (service.isDueElseSchedule(replacement.task().notBefore())) {
      if (replacement.hasEnded()) {
        retry(
            handover,
            Collections.max(List.of(restarts.delay(replacement), MIN_RETRY_DELAY)),
            replacement.versioned().index());
      } else if (throttle.startsFirst(old)) {
        startFirst(old, replacement);
      } else if (throttle.hasLocalData(old) || allowsOldToStop(replacement)) {
        stopFirst(old);
      }
    }
  }

  private void retry(Handover handover, Duration delay, long cause) {
    Handover.begin(service, handover.old(), service.now().plus(delay), cause(handover.old()));
    stop(handover.replacement(), cause);
  }

  private void startFirst(SlotTask old, SlotTask replacement) {
    service
        .plan()
        .setDesired(replacement, TaskState.RUNNING, replacement.versioned().createdIndex());
    if (throttle.canTakeOverFrom(replacement, old)) {
      stop(old, cause(old));
    }
  }

  private void stopFirst(SlotTask old) {
    reasonNotToStop(old)
        .ifPresentOrElse(
            reason -> service.deferDrain(old, reason),
            () -> {
              stop(old, cause(old));
              unavailableSlots.add(old.task().slot());
            });
  }

  /**
   * Whether the old task may stop, because waiting would not shorten the slot's outage. Slots whose
   * replacement has a node go first: otherwise one of them could be left as the last serving task,
   * and would stay until the deadline.
   */
  private boolean allowsOldToStop(SlotTask replacement) {
    return !TaskState.READY.isAfter(replacement.task().state())
        || (replacement.isUnplaceable()
            && handovers.stream().allMatch(each -> each.replacement().isUnplaceable()));
  }

  /** Keeps the last serving task running, unless no other replica could take over. */
  private Optional<DrainWaitReason> reasonNotToStop(SlotTask old) {
    if (unavailableSlots.size() >= throttle.parallelism()) {
      return Optional.of(DrainWaitReason.OTHERS_UNHEALTHY);
    }
    // Replicas that wait for their data on the same node do not count.
    boolean isOnlyReplica =
        slots.size() >= service.service().spec().replicas().orElse(1L)
            && tasks()
                .noneMatch(
                    task ->
                        task.isWanted()
                            && task.task().slot() != old.task().slot()
                            && throttle
                                .awaitedDrainedNode(task)
                                .filter(node -> node.equals(old.task().nodeId()))
                                .isEmpty());
    return isOnlyReplica || tasks().anyMatch(task -> throttle.canTakeOverFrom(task, old))
        ? Optional.empty()
        : Optional.of(DrainWaitReason.LAST_HEALTHY);
  }

  private void stop(SlotTask task, long cause) {
    service.plan().setDesired(task, TaskState.SHUTDOWN, cause);
  }

  /** Returns the event of the task's data move, or else that of its node's last spec change. */
  private long cause(SlotTask task) {
    return service
        .dataMoveStopIndex(task)
        .orElseGet(
            () ->
                Optional.ofNullable(task.task().nodeId())
                    .flatMap(service.view()::node)
                    .map(Versioned::desiredIndex)
                    .orElse(service.desiredStateIndex()));
  }
}
