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
 * A task whose local volumes are being switched to another node is replaced in the same way, but
 * immediately.
 *
 * <p>Stateless: a move in progress is a {@link Handover}, the pair of an old task and its
 * replacement. When a node's deadline passes, or it goes down, {@link RestartSupervisor} replaces
 * its remaining tasks.
 */
final class ReplicatedDrain {
  /** The minimum delay before a failed replacement is retried, because retries are unlimited. */
  private static final Duration LEAST_RETRY = Duration.ofSeconds(5);

  private final ServiceContext service;
  private final RestartSupervisor restarts;
  private final DrainPace pace;
  private final SpecDrift drift;
  private final List<SlotTasks> slots;
  private final List<Handover> handovers;

  /** The slots that are waiting for the update delay after a move. */
  private final Set<Long> resting = new HashSet<>();

  /** The slots in that delay, plus those in which no task runs. */
  private final Set<Long> unsettled = new HashSet<>();

  /** {@code slots} are those that the service keeps, without the handovers' replacements. */
  ReplicatedDrain(ServiceContext service, List<SlotTasks> slots, List<Handover> handovers) {
    this.service = service;
    this.restarts = new RestartSupervisor(service);
    this.pace = new DrainPace(service);
    this.drift = new SpecDrift(service);
    this.slots = slots;
    this.handovers = handovers;
  }

  /** Counts the slots that a drain has stopped, so that an update does not stop the rest. */
  UpdateLoad load() {
    long down =
        slots.stream().filter(slot -> isArriving(slot.newest()) && !slot.isRunning()).count();
    return new UpdateLoad(down, 0, 0, 0);
  }

  /** Whether the task replaces one from a drained node, and can be expected to run. */
  private boolean isArriving(SlotTask task) {
    TaskId old = task.task().replaces();
    return old != null
        && task.task().isRunnable()
        && !task.isUnplaceable()
        && service.view().task(old).filter(it -> service.isDrained(it.value().nodeId())).isPresent()
        && !drift.isOn(task);
  }

  /** Whether a drain currently affects the service. */
  boolean isUnderWay() {
    return !handovers.isEmpty() || leaving().findAny().isPresent() || load().busy() > 0;
  }

  private Stream<SlotTask> tasks() {
    return slots.stream().flatMap(slot -> slot.tasks().stream());
  }

  private Stream<SlotTask> leaving() {
    return tasks().filter(this::isLeaving);
  }

  private boolean isLeaving(SlotTask task) {
    return task.task().isRunnable()
        && (service.isDraining(task.task().nodeId()) || service.stopForMove(task).isPresent());
  }

  /** Runs after the restart and update logic, and skips the tasks that those have handled. */
  void draft() {
    leaving()
        .flatMap(task -> NodeDrain.of(service.view(), task.task().nodeId()).stream())
        .map(NodeDrain::since)
        .min(Instant::compareTo)
        .ifPresent(this::survey);
    Map<TaskId, Handover> current = new LinkedHashMap<>();
    for (Handover each : handovers) {
      Handover earlier = current.put(each.old().id(), each);
      if (earlier != null) {
        stop(earlier.replacement(), earlier.replacement().entry().index());
      }
    }
    current.values().stream().filter(each -> isFree(each.old())).forEach(this::advance);
    Set<Long> moving = new HashSet<>();
    handovers.forEach(each -> moving.add(each.old().task().slot()));
    for (SlotTasks slot : slots) {
      for (SlotTask task : slot.tasks()) {
        if (isLeaving(task) && !current.containsKey(task.id()) && isFree(task)) {
          obstacle(slot, task, moving)
              .ifPresentOrElse(why -> service.keep(task, why), () -> begin(task, moving));
        }
      }
    }
  }

  private void survey(Instant drainedAt) {
    for (SlotTasks slot : slots) {
      if (pace.rests(slot)) {
        resting.add(slot.slot().number());
      } else if (pace.isDown(slot, drainedAt)) {
        unsettled.add(slot.slot().number());
      }
    }
    unsettled.addAll(resting);
  }

  private boolean isFree(SlotTask task) {
    return !service.draft().hasTold(task) && !service.draft().fills(task.task().slot());
  }

  private Optional<DrainWait> obstacle(SlotTasks slot, SlotTask task, Set<Long> moving) {
    if (service.stopForMove(task).isPresent()) {
      return Optional.empty();
    }
    if (Moves.destination(service.view(), task.task()).isPresent()) {
      return Optional.of(DrainWait.DATA);
    }
    if (pace.staysForMaintenance(task)) {
      return Optional.of(DrainWait.MAINTENANCE);
    }
    if (!restarts.mayRestart(slot, task)) {
      return Optional.of(DrainWait.NO_RESTART);
    }
    if (pace.isMonitored(task)
        || slot.tasks().stream().anyMatch(other -> !pace.runs(other) && pace.isMonitored(other))) {
      return Optional.of(DrainWait.UPDATE);
    }
    if (!pace.runs(task)) {
      return Optional.empty();
    }
    if (isFull(moving, resting)) {
      return Optional.of(DrainWait.TURN);
    }
    if (!pace.startsFirst(task) && isFull(moving, unsettled)) {
      return Optional.of(DrainWait.OTHERS);
    }
    return pace.hasData(task) ? againstStop(task) : Optional.empty();
  }

  private boolean isFull(Set<Long> moving, Set<Long> others) {
    return moving.size() + (long) others.size() >= pace.places()
        && moving.stream().filter(slot -> !others.contains(slot)).count() + others.size()
            >= pace.places();
  }

  private void begin(SlotTask task, Set<Long> moving) {
    Handover.begin(service, task, service.now(), cause(task));
    moving.add(task.task().slot());
    service.keep(task, DrainWait.REPLACEMENT);
  }

  private void advance(Handover handover) {
    SlotTask old = handover.old();
    SlotTask next = handover.replacement();
    NodeId target = next.task().nodeId();
    if (!isLeaving(old)) {
      stop(next, cause(old)); // The drain was cancelled.
      return;
    }
    service.keep(old, DrainWait.REPLACEMENT);
    if (service.stopForMove(old).isPresent()) {
      stop(old, cause(old));
    } else if (drift.isOn(next) && !drift.isOn(old)) {
      // Only the placement has changed, which triggers no update. The next plan starts over.
      stop(next, service.desiredIndex());
    } else if (!pace.runs(old)) {
      stop(old, cause(old));
    } else if (service.isInvalid(target) || service.isDraining(target)) {
      // The next plan starts over, so that the task never has two replacements that may run.
      stop(next, service.causeOfInvalid(Objects.requireNonNull(target)));
    } else if (service.hasCome(next.task().notBefore())) {
      if (next.hasEnded()) {
        retry(
            handover,
            Collections.max(List.of(restarts.delay(next), LEAST_RETRY)),
            next.entry().index());
      } else if (pace.startsFirst(old)) {
        startFirst(old, next);
      } else if (pace.hasData(old) || isPrepared(next)) {
        stopFirst(old);
      }
    }
  }

  private void retry(Handover handover, Duration delay, long cause) {
    Handover.begin(service, handover.old(), service.now().plus(delay), cause(handover.old()));
    stop(handover.replacement(), cause);
  }

  private void startFirst(SlotTask old, SlotTask next) {
    service.draft().desire(next, TaskState.RUNNING, next.entry().createdIndex());
    if (pace.standsIn(next, old)) {
      stop(old, cause(old));
    }
  }

  private void stopFirst(SlotTask old) {
    againstStop(old)
        .ifPresentOrElse(
            why -> service.keep(old, why),
            () -> {
              stop(old, cause(old));
              unsettled.add(old.task().slot());
            });
  }

  /**
   * Whether the old task may stop, because waiting would not shorten the slot's outage. Slots whose
   * replacement has a node go first: otherwise one of them could be left as the last serving task,
   * and would stay until the deadline.
   */
  private boolean isPrepared(SlotTask next) {
    return !TaskState.READY.isAfter(next.task().state())
        || (next.isUnplaceable()
            && handovers.stream().allMatch(each -> each.replacement().isUnplaceable()));
  }

  private Optional<DrainWait> againstStop(SlotTask old) {
    if (unsettled.size() >= pace.places()) {
      return Optional.of(DrainWait.OTHERS);
    }
    boolean alone =
        slots.size() >= service.service().spec().replicas().orElse(1L)
            && tasks()
                .noneMatch(
                    task ->
                        task.isWanted()
                            && task.task().slot() != old.task().slot()
                            && pace.awaitedDrainedNode(task)
                                .filter(node -> node.equals(old.task().nodeId()))
                                .isEmpty());
    return alone || tasks().anyMatch(task -> pace.standsIn(task, old))
        ? Optional.empty()
        : Optional.of(DrainWait.LAST);
  }

  private void stop(SlotTask task, long cause) {
    service.draft().desire(task, TaskState.SHUTDOWN, cause);
  }

  /** Returns the index of the causing event: a data move, or else the node's last spec change. */
  private long cause(SlotTask task) {
    return service
        .stopForMove(task)
        .orElseGet(
            () ->
                Optional.ofNullable(task.task().nodeId())
                    .flatMap(service.view()::node)
                    .map(Versioned::desiredIndex)
                    .orElse(service.desiredIndex()));
  }
}
