package io.skep.diagnosis.verdict;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.Placement;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.orchestrator.Eligibility;
import io.skep.orchestrator.Restarts;
import io.skep.orchestrator.VolumeWait;
import io.skep.state.BlockedNodes;
import io.skep.state.RestartBackoff;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Evaluates the health of each slot (replica) of one service, from its current and past tasks. A
 * task is "runnable" if it should run and has not ended, and "serving" if it also runs healthily.
 */
final class SlotVerdicts {
  /** A task that does not run this long after it was due counts as stuck. */
  static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  /** A periodic service reruns a delay after each exit. A run this long counts as RUNNING. */
  private static final Duration PERIODIC_RUN_THRESHOLD = Duration.ofMinutes(1);

  /** What a slot is doing, the most serious first. */
  enum Phase {
    CRASH_LOOP,
    CANNOT_START,
    GAVE_UP,
    UNPLACEABLE,
    STUCK,
    RESTARTING,
    NODE_SILENT,
    WAITING_FOR_VOLUME,
    STARTING,
    RUNNING,
    PERIODIC,
    COMPLETED;

    /** Whether the slot will not recover without intervention. */
    boolean isBroken() {
      return compareTo(STUCK) <= 0;
    }

    boolean isFault() {
      return compareTo(NODE_SILENT) <= 0;
    }

    boolean isIdle() {
      return this == PERIODIC || this == COMPLETED;
    }

    String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The result for one slot. It {@code runs} if a task is running, and {@code runsSteadily} if that
   * task is not part of a series of failures. The reason is lazy, as only the worst slot's is
   * needed.
   */
  record SlotResult(
      Phase phase, TaskId task, boolean runs, boolean runsSteadily, Supplier<String> reason) {}

  private final SwarmView view;
  private final Service service;
  private final Deadlines deadlines; // the clock; notes when the result may next change

  SlotVerdicts(SwarmView view, Service service, Deadlines deadlines) {
    this.view = view;
    this.service = service;
    this.deadlines = deadlines;
  }

  SlotResult evaluate(SlotHistory slot) {
    SlotHistory.Entry current = slot.current();
    Task task = current.task();
    if (!task.isRunnable()
        && !Restarts.willReplace(view, slot.slot(), current.id(), deadlines.now())) {
      return task.outcome() == TaskOutcome.COMPLETED && !task.hasFailed(service.spec())
          ? result(slot, Phase.COMPLETED, current, () -> "has completed")
          : result(
              slot,
              Phase.GAVE_UP,
              current,
              () ->
                  (service.spec().runsToCompletion()
                          ? "has failed in this run: "
                          : "is not restarted any more: ")
                      + describeEnd(task));
    }
    if (task.failedToSchedule()) {
      return result(slot, Phase.UNPLACEABLE, current, () -> unplaceableReason(slot));
    }
    if (task.isRunnable()
        && (task.status().hasMissingData()
            || String.valueOf(task.status().err()).startsWith(TaskStatus.VOLUME_BUSY_PREFIX))) {
      return result(slot, Phase.STUCK, current, () -> "is " + task.status().err());
    }
    // A single failure is not reported while the replacement only waits for a volume.
    return FailureSeries.of(view, service, slot)
        .filter(series -> !series.isOver(task, deadlines))
        .filter(series -> series.count() > 1 || VolumeWait.reasonOf(task).isEmpty())
        .map(series -> withFailures(slot, series))
        .orElseGet(() -> withoutFailures(slot));
  }

  private SlotResult withFailures(SlotHistory slot, FailureSeries series) {
    SlotHistory.Entry last = series.last();
    if (last == null) {
      return series.count() == 1
          ? result(slot, Phase.RESTARTING, slot.current(), () -> "has ended and is restarted")
          : result(
              slot,
              Phase.CRASH_LOOP,
              slot.current(),
              () -> "has ended " + timesInARow(series) + backoffNote(slot));
    }
    Task task = last.task();
    if (series.count() == 1) {
      return result(
          slot, Phase.RESTARTING, last, () -> "has ended and is restarted: " + describeEnd(task));
    }
    String text = timesInARow(series) + ", last: " + describeEnd(task) + backoffNote(slot);
    return task.outcome() == TaskOutcome.REJECTED
        ? result(slot, Phase.CANNOT_START, last, () -> "could not start " + text)
        : result(slot, Phase.CRASH_LOOP, last, () -> "has ended " + text);
  }

  private String backoffNote(SlotHistory slot) {
    return RestartBackoff.describe(view, slot.current().task()).map(text -> "; " + text).orElse("");
  }

  private static String timesInARow(FailureSeries series) {
    return (series.isCountExact() ? "" : "at least ") + series.count() + " times in a row";
  }

  private SlotResult withoutFailures(SlotHistory slot) {
    SlotHistory.Entry current = slot.current();
    Task task = current.task();
    if (task.status().hasContainerEndedError()) {
      return result(
          slot,
          Phase.RESTARTING,
          current,
          () -> "has ended, and its node cannot say how" + nodeConditionNote(task));
    }
    if (task.status().wasStoppedByUser()) {
      return result(
          slot,
          Phase.STUCK,
          current,
          () -> "was stopped with docker stop, and waits for docker start");
    }
    if (task.isRunning() && !task.isServing()) {
      return result(slot, Phase.RESTARTING, current, () -> "has failed its health check");
    }
    if (isRunning(task) && node(task).filter(Node::isOutOfReach).isPresent()) {
      return result(slot, Phase.NODE_SILENT, current, () -> "is on a node that does not answer");
    }
    Instant due = Objects.requireNonNullElse(task.notBefore(), task.createdAt());
    Instant runningSince = task.runningAt();
    String error = task.status().err() == null ? "" : ": " + task.status().err();
    if (task.isRunnable() && runningSince == null && deadlines.hasPassed(due.plus(START_TIMEOUT))) {
      String wait = task.state() + " after " + START_TIMEOUT.toMinutes() + " minutes";
      return result(slot, Phase.STUCK, current, () -> "is still " + wait + error);
    }
    SlotHistory.Entry lastRun = periodicRun(slot).orElse(null);
    if (lastRun != null
        && !(isRunning(task)
            && runningSince != null
            && deadlines.hasPassed(runningSince.plus(PERIODIC_RUN_THRESHOLD)))) {
      return result(
          slot, Phase.PERIODIC, lastRun, () -> "has completed, and runs again after a delay");
    }
    return isRunning(task)
        ? result(slot, Phase.RUNNING, current, () -> "runs")
        : VolumeWait.reasonOf(task)
            .map(why -> result(slot, Phase.WAITING_FOR_VOLUME, current, () -> "is " + why))
            .orElseGet(() -> result(slot, Phase.STARTING, current, () -> "is starting" + error));
  }

  private String nodeConditionNote(Task task) {
    return node(task)
        // false: ignore node conditions that affect only networks.
        .flatMap(node -> BlockedNodes.preventingStart(node, false).findFirst())
        .map(it -> ": " + it.summary() + " on " + hostname(Objects.requireNonNull(task.nodeId())))
        .orElse("");
  }

  /** Returns the slot's last ended task, if that was a periodic run of the current spec. */
  private static Optional<SlotHistory.Entry> periodicRun(SlotHistory slot) {
    return slot.tasks().reversed().stream()
        .filter(each -> each.task().state().isTerminal())
        .findFirst()
        .filter(last -> last.task().isPeriodicRun())
        .filter(last -> last.task().spec().equals(slot.current().task().spec()));
  }

  private SlotResult result(
      SlotHistory slot, Phase phase, SlotHistory.Entry reported, Supplier<String> reason) {
    TaskId current = slot.current().id();
    List<SlotHistory.Entry> running =
        slot.tasks().stream().filter(each -> isRunning(each.task())).toList();
    return new SlotResult(
        phase,
        reported.id(),
        !running.isEmpty(),
        running.stream().anyMatch(each -> !phase.isFault() || !each.id().equals(current)),
        () -> name(slot) + " " + reason.get());
  }

  private String name(SlotHistory slot) {
    NodeId node = slot.slot().node();
    return node == null
        ? service.name() + "." + slot.slot().number()
        : service.name() + " on " + hostname(node);
  }

  private String hostname(NodeId node) {
    return view.node(node)
        .map(entry -> entry.value().description())
        .map(NodeDescription::hostname)
        .orElse(node.value());
  }

  private boolean isRunning(Task task) {
    return task.isServing() && node(task).filter(node -> !node.isDown()).isPresent();
  }

  private Optional<Node> node(Task task) {
    return Optional.ofNullable(task.nodeId()).flatMap(view::node).map(Versioned::value);
  }

  private String unplaceableReason(SlotHistory slot) {
    Task task = slot.current().task();
    String error = String.valueOf(task.status().err());
    return task.status().isWaiting()
        ? "is " + error
        : "has no node: "
            + unavailableNodeNote(slot).orElse("")
            + ConstraintMatches.of(view, task.spec()).describeUnmet().orElse(error);
  }

  /** Describes the slot's last node if that meets the constraints but is unavailable. */
  private Optional<String> unavailableNodeNote(SlotHistory slot) {
    Placement placement = slot.current().task().spec().placement();
    return slot.lastAssignedNode()
        .flatMap(
            id ->
                view.node(id)
                    .map(Versioned::value)
                    .filter(node -> Eligibility.meetsConstraints(id, node, placement))
                    .filter(node -> !node.isReady() || !node.isActive())
                    .map(
                        node ->
                            node.isDown()
                                ? "is down"
                                : !node.isReady()
                                    ? "does not answer"
                                    : node.isDrained() ? "is drained" : "is paused")
                    .map(state -> hostname(id) + " " + state + ", and "));
  }

  static String describeEnd(Task task) {
    String error = task.status().explainedError();
    if (error != null && !error.isEmpty()) {
      return error;
    }
    return switch (task.outcome()) {
      case COMPLETED -> "its program exited with code 0";
      case NOT_ENDED, NODE_LOST -> "it has lost its node";
      case CRASHED, REJECTED, EVICTED, INTERRUPTED, WITHDRAWN, VOLUME_LOST, STOPPED ->
          "its state is " + task.state();
    };
  }
}
