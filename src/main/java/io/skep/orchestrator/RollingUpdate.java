package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateState;
import io.skep.state.SickNodes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Updates the slots of a service to its current spec, a few at a time, by the rules of SwarmKit's
 * updater.
 *
 * <p>Stateless: the progress of an update is derived from the tasks that it has created, and from
 * when they started and ended. So an update continues after a change of leader, and a new spec
 * supersedes it.
 */
final class RollingUpdate {
  private static final UpdateConfig DEFAULT = UpdateConfig.of(0);

  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private final SpecDrift specDrift;
  private final UpdateConfig config;
  private final UpdateTransitions transitions;
  private final UpdateTimeout limit;
  private final UpdateFailures failures;
  private final SickNodes sickNodes;

  RollingUpdate(ServiceContext service, RestartSupervisor restartSupervisor) {
    this.service = service;
    this.restartSupervisor = restartSupervisor;
    this.sickNodes = new SickNodes(service.view());
    this.specDrift = new SpecDrift(service);
    UpdateConfig chosen = service.service().rolloutConfig();
    this.config = chosen == null ? DEFAULT : chosen;
    this.limit = new UpdateTimeout(service);
    this.failures = new UpdateFailures(limit, config);
    this.transitions =
        new UpdateTransitions(service, service.service().updateStatus(), config, limit);
  }

  private boolean isPaused() {
    return service.service().hasPaused();
  }

  boolean isUnderWay() {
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
  boolean isOccupied(SlotTasks slot) {
    if (!slot.wanted().isEmpty()) {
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
  void draft(List<SlotTasks> slots, List<SlotTasks> refilled) {
    draft(slots, refilled, UpdateLoad.NONE);
  }

  /** Plans for some of the slots, given the load of the others; see {@link UpdateWindow}. */
  void draft(List<SlotTasks> slots, List<SlotTasks> refilled, UpdateLoad others) {
    if (isPaused()) {
      tidy(slots);
      return;
    }
    List<SlotTasks> dirty = slots.stream().filter(this::hasDrifted).toList();
    List<SlotTasks> all = Stream.concat(slots.stream(), refilled.stream()).toList();
    if (transitions.status() == null && !madeIn(all).isEmpty()) {
      // The first plan's tasks were stored, but not its status. Begins the update first, so that
      // their failures count before it continues.
      transitions.begin();
      tidy(slots);
      return;
    }
    if (isUnderWay() && hasFailed(all, others)) {
      return;
    }
    if (isUnderWay() && dirty.stream().allMatch(this::isGivenUp)) {
      transitions.complete(madeIn(slots));
    }
    if (dirty.isEmpty()) {
      return;
    }
    if (transitions.status() == null && dirty.stream().anyMatch(this::isOutdated)) {
      transitions.begin();
    }
    dirty.forEach(this::finish);
    if (ImageWait.awaited(service.view(), service.id(), service.service()).isEmpty()) {
      start(slots, others);
    }
  }

  /** Plans for this slot alone and returns its load; empty if it has a failure that counts. */
  Optional<UpdateLoad> draftAlone(SlotTasks slot) {
    List<SlotTasks> alone = List.of(slot);
    tidy(alone);
    return failures.tooMany(failedIn(slot), 0).isPresent()
        ? Optional.empty()
        : Optional.of(load(alone).plus(new UpdateLoad(0, 0, 0, affected(alone))));
  }

  /** Stops surplus tasks in slots that get no new ones. */
  void tidy(List<SlotTasks> slots) {
    slots.forEach(this::finish);
  }

  /** Whether the task has run for the monitor period. If not yet, schedules a new plan for then. */
  private boolean runsWell(SlotTask task) {
    Instant since = task.task().runningAt();
    return since != null
        && task.task().isServing()
        && !isOver(task)
        && service.hasCome(since.plus(config.monitorOrDefault()));
  }

  /** Returns the tasks that represent the slot: those that should run, or else the last one. */
  private static List<SlotTask> judged(SlotTasks slot) {
    List<SlotTask> wanted = slot.wanted();
    return wanted.isEmpty() ? List.of(slot.newest()) : wanted;
  }

  /** Whether the slot is outdated or has a surplus task, which a restart may also leave. */
  private boolean hasDrifted(SlotTasks slot) {
    List<SlotTask> judged = judged(slot);
    return judged.size() > 1 || specDrift.isOn(judged.getFirst());
  }

  private boolean isOutdated(SlotTasks slot) {
    return judged(slot).stream().anyMatch(specDrift::isOn);
  }

  private List<SlotTask> clean(SlotTasks slot) {
    return slot.wanted().stream().filter(task -> !specDrift.isOn(task)).toList();
  }

  /**
   * Whether the update no longer waits for this slot, because its new task has not started in time.
   * The old task stays until a new one runs.
   */
  private boolean isGivenUp(SlotTasks slot) {
    List<SlotTask> clean = clean(slot);
    return clean.stream().noneMatch(task -> task.task().state() == TaskState.RUNNING)
        && limit.isPast(madeIn(slot), clean);
  }

  /**
   * Returns the failed tasks that the update has created in the slot. If there are none and the
   * slot is still outdated at its deadline, returns its new task, whoever created that.
   */
  private List<SlotTask> failedIn(SlotTasks slot) {
    List<SlotTask> made = madeIn(slot);
    List<SlotTask> failed = made.stream().filter(failures::hasFailed).toList();
    boolean isLate =
        failed.isEmpty()
            && slot.wanted().stream().anyMatch(task -> specDrift.isOn(task) && !isOver(task))
            && isGivenUp(slot);
    return isLate ? List.of(fresh(slot).orElseGet(made::getLast)) : failed;
  }

  private List<SlotTask> madeIn(List<SlotTasks> slots) {
    return slots.stream().flatMap(slot -> madeIn(slot).stream()).toList();
  }

  private List<SlotTask> madeIn(SlotTasks slot) {
    return slot.tasks().stream().filter(this::isMade).toList();
  }

  private boolean isMade(SlotTask task) {
    return task.isMadeByUpdate()
        ? task.task().revision() == service.service().revision()
        : CanaryOutcome.isPromoted(service.service(), task);
  }

  /** Whether the task is being replaced, because it has ended or must leave its node. */
  private boolean isOver(SlotTask task) {
    return task.hasEnded() || service.isInvalid(task.task().nodeId());
  }

  /**
   * Leaves a slot at most two tasks: one of the current spec, and the most advanced other one while
   * that is needed. Otherwise a quick series of updates would fill the slot with tasks.
   *
   * <p>If neither finds a node, a paused update stops its new task, so that the next free capacity
   * does not go to the spec that caused the pause.
   */
  private void finish(SlotTasks slot) {
    List<SlotTask> wanted = slot.wanted();
    if (wanted.size() < 2) {
      return;
    }
    SlotTask next = fresh(slot).orElse(null);
    SlotTask old = mostAdvanced(wanted.stream().filter(task -> !task.equals(next)));
    boolean isEarly = next != null && isBeforeItsTurn(slot, old, next);
    boolean keepsOld = next == null || isEarly || needsOld(slot, old, next);
    boolean keepsNext =
        next != null && !isEarly && !(isPaused() && old.isUnplaceable() && next.isUnplaceable());
    long cause =
        next != null && isStartFirst() && runs(next)
            ? next.entry().index()
            : service.desiredIndex();
    wanted.stream()
        .filter(task -> !(keepsOld && task.equals(old)) && !(keepsNext && task.equals(next)))
        .forEach(task -> service.draft().desire(task, TaskState.SHUTDOWN, cause));
  }

  /**
   * Whether a stop-first update has found a waiting new task beside a running old one, left by an
   * earlier start-first update. The new task is then stopped and the slot waits for its turn,
   * because otherwise all such slots would lose their running tasks at the same time.
   */
  private boolean isBeforeItsTurn(SlotTasks slot, SlotTask old, SlotTask next) {
    return !isPaused()
        && !isStartFirst()
        && madeIn(slot).isEmpty()
        && runs(old)
        && specDrift.isOn(old)
        && !runs(next)
        && !servesDataOnSickNode(slot);
  }

  /**
   * Whether the old task stays beside the new one. With start-first order, an old task that has a
   * node stays until the new one runs. In a paused update it stays until the new one has passed the
   * monitor period, because the new tasks may have caused the pause.
   */
  private boolean needsOld(SlotTasks slot, SlotTask old, SlotTask next) {
    if (isPaused()) {
      return !runsWell(next);
    }
    boolean needsRoom = next.task().needsRoom();
    boolean waitsForData = next.task().state() == TaskState.PENDING && servesDataOnSickNode(slot);
    boolean overlaps = (isStartFirst() || waitsForData) && !needsRoom;
    return overlaps && !runs(next) && old.task().state() != TaskState.PENDING;
  }

  /** Of several equally advanced tasks, returns the newest. */
  private SlotTask mostAdvanced(Stream<SlotTask> tasks) {
    return tasks
        .max(
            Comparator.comparing((SlotTask task) -> !isOver(task))
                .thenComparing(task -> task.task().state())
                .thenComparingLong(task -> task.entry().createdIndex()))
        .orElseThrow();
  }

  private boolean servesDataOnSickNode(SlotTasks slot) {
    return slot.wanted().stream()
        .anyMatch(
            task -> runs(task) && sickNodes.servesData(task.task(), service.service().spec()));
  }

  /** Returns the up-to-date task that the slot keeps. */
  private Optional<SlotTask> fresh(SlotTasks slot) {
    return clean(slot).stream()
        .max(
            Comparator.comparing((SlotTask task) -> !isOver(task))
                .thenComparing(task -> task.task().desired())
                .thenComparingLong(task -> -task.entry().createdIndex()));
  }

  /** Whether the task is running on a node where it may stay. */
  private boolean runs(SlotTask task) {
    return task.task().state() == TaskState.RUNNING && !isOver(task);
  }

  /** Creates new tasks for outdated slots, as far as parallelism and delay allow. */
  private void start(List<SlotTasks> slots, UpdateLoad others) {
    long free = places() - load(slots).plus(others).inProgress();
    List<SlotTasks> waiting =
        slots.stream()
            .filter(this::isWaiting)
            .sorted(Comparator.comparing(SlotTasks::isRunning))
            .toList();
    for (SlotTasks slot : waiting) {
      if (free-- <= 0) {
        return;
      }
      if (slot.wanted().stream().anyMatch(service.draft()::hasTold)) {
        continue;
      }
      service.createWaiting(
          slot.slot().number(), slot.slot().node(), service.now(), null, service.desiredIndex());
      if (!isStartFirst() && !servesDataOnSickNode(slot)) {
        slot.wanted()
            .forEach(
                task -> service.draft().desire(task, TaskState.SHUTDOWN, service.desiredIndex()));
      }
    }
  }

  long places() {
    return config.parallelism() == 0 ? Long.MAX_VALUE : config.parallelism();
  }

  /** Whether the slot is outdated and has no new task yet. */
  boolean isWaiting(SlotTasks slot) {
    return hasDrifted(slot) && clean(slot).isEmpty() && !isGivenUp(slot);
  }

  private UpdateLoad load(List<SlotTasks> slots) {
    long inherited = slots.stream().filter(this::awaitsEarlierTask).count();
    return new UpdateParallelism(service, this::madeIn, limit, config.delay())
        .load(slots)
        .plus(new UpdateLoad(inherited, 0, 0, 0));
  }

  /**
   * Whether the slot waits for a task that an earlier update created beside a running old one. Such
   * a slot counts against the parallelism, or each resumed update would start one more slot.
   */
  private boolean awaitsEarlierTask(SlotTasks slot) {
    return madeIn(slot).isEmpty()
        && slot.wanted().stream().anyMatch(task -> runs(task) && specDrift.isOn(task))
        && clean(slot).stream()
            .anyMatch(task -> task.isMadeByUpdate() && !isOver(task) && !runs(task))
        && !isGivenUp(slot);
  }

  private long affected(List<SlotTasks> slots) {
    return slots.stream().filter(slot -> hasDrifted(slot) || !madeIn(slot).isEmpty()).count();
  }

  private boolean hasFailed(List<SlotTasks> slots, UpdateLoad others) {
    long affected = affected(slots) + others.affected();
    List<SlotTask> failed = slots.stream().flatMap(slot -> failedIn(slot).stream()).toList();
    SlotTask last = failures.tooMany(failed, affected).orElse(null);
    if (last != null) {
      transitions.fail(last, isMade(last) && failures.endedEarly(last));
    }
    return last != null;
  }
}
