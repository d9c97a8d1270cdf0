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
import io.skep.state.RestartBackoff;
import io.skep.state.SickNodes;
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

/** Evaluates the health of each slot of one service. */
final class SlotVerdicts {
  /** A task that does not run this long after it was due counts as stuck. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  /** A run of a periodic service that lasts longer than this counts as running. */
  private static final Duration SHORT_RUN = Duration.ofMinutes(1);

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
   * The result for one slot.
   *
   * @param runs whether one of its tasks is running
   * @param serves whether one is running that is not part of a series of failures
   * @param reason lazy, because only the reason of the service's worst slot is needed
   */
  record Judged(Phase phase, TaskId task, boolean runs, boolean serves, Supplier<String> reason) {}

  private final SwarmView view;
  private final Service service;
  private final Deadlines time;

  SlotVerdicts(SwarmView view, Service service, Deadlines time) {
    this.view = view;
    this.service = service;
    this.time = time;
  }

  Judged judge(SlotHistory slot) {
    SlotHistory.Entry current = slot.current();
    Task task = current.task();
    if (!task.isRunnable() && !Restarts.follow(view, slot.slot(), current.id(), time.now())) {
      return task.outcome() == TaskOutcome.COMPLETED && !task.hasFailed(service.spec())
          ? of(slot, Phase.COMPLETED, current, () -> "has completed")
          : of(
              slot,
              Phase.GAVE_UP,
              current,
              () ->
                  (service.spec().runsToCompletion()
                          ? "has failed in this run: "
                          : "is not restarted any more: ")
                      + ending(task));
    }
    if (task.lacksNode()) {
      return of(slot, Phase.UNPLACEABLE, current, () -> unplaceable(slot));
    }
    if (task.isRunnable()
        && (task.status().lacksData()
            || String.valueOf(task.status().err()).startsWith(TaskStatus.AWAITS_WRITER))) {
      return of(slot, Phase.STUCK, current, () -> "is " + task.status().err());
    }
    return FailureSeries.of(view, service, slot)
        .filter(series -> !series.isOver(task, time))
        .filter(series -> series.count() > 1 || VolumeWait.of(task).isEmpty())
        .map(series -> failed(slot, series))
        .orElseGet(() -> withoutFailures(slot));
  }

  private Judged failed(SlotHistory slot, FailureSeries series) {
    SlotHistory.Entry last = series.last();
    if (last == null) {
      return series.count() == 1
          ? of(slot, Phase.RESTARTING, slot.current(), () -> "has ended and is restarted")
          : of(
              slot,
              Phase.CRASH_LOOP,
              slot.current(),
              () -> "has ended " + inARow(series) + slowed(slot));
    }
    Task task = last.task();
    if (series.count() == 1) {
      return of(slot, Phase.RESTARTING, last, () -> "has ended and is restarted: " + ending(task));
    }
    String words = inARow(series) + ", last: " + ending(task) + slowed(slot);
    return task.outcome() == TaskOutcome.REJECTED
        ? of(slot, Phase.CANNOT_START, last, () -> "could not start " + words)
        : of(slot, Phase.CRASH_LOOP, last, () -> "has ended " + words);
  }

  private String slowed(SlotHistory slot) {
    return RestartBackoff.words(view, slot.current().task()).map(words -> "; " + words).orElse("");
  }

  private static String inARow(FailureSeries series) {
    return (series.isWhole() ? "" : "at least ") + series.count() + " times in a row";
  }

  private Judged withoutFailures(SlotHistory slot) {
    SlotHistory.Entry current = slot.current();
    Task task = current.task();
    if (task.status().hasLostContainer()) {
      return of(
          slot,
          Phase.RESTARTING,
          current,
          () -> "has ended, and its node cannot say how" + sickness(task));
    }
    if (task.status().wasStoppedByUser()) {
      return of(
          slot,
          Phase.STUCK,
          current,
          () -> "was stopped with docker stop, and waits for docker start");
    }
    if (task.isRunning() && !task.isServing()) {
      return of(slot, Phase.RESTARTING, current, () -> "has failed its health check");
    }
    if (runs(task) && node(task).filter(Node::isOutOfReach).isPresent()) {
      return of(slot, Phase.NODE_SILENT, current, () -> "is on a node that does not answer");
    }
    Instant due = Objects.requireNonNullElse(task.notBefore(), task.createdAt());
    Instant since = task.runningAt();
    String error = task.status().err() == null ? "" : ": " + task.status().err();
    if (task.isRunnable() && since == null && time.hasPassed(due.plus(PATIENCE))) {
      String wait = task.state() + " after " + PATIENCE.toMinutes() + " minutes";
      return of(slot, Phase.STUCK, current, () -> "is still " + wait + error);
    }
    SlotHistory.Entry run = periodicRun(slot).orElse(null);
    if (run != null && !(runs(task) && since != null && time.hasPassed(since.plus(SHORT_RUN)))) {
      return of(slot, Phase.PERIODIC, run, () -> "has completed, and runs again after a delay");
    }
    return runs(task)
        ? of(slot, Phase.RUNNING, current, () -> "runs")
        : VolumeWait.of(task)
            .map(why -> of(slot, Phase.WAITING_FOR_VOLUME, current, () -> "is " + why))
            .orElseGet(() -> of(slot, Phase.STARTING, current, () -> "is starting" + error));
  }

  private String sickness(Task task) {
    return node(task)
        .flatMap(node -> SickNodes.hindering(node, false).findFirst())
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

  private Judged of(SlotHistory slot, Phase phase, SlotHistory.Entry told, Supplier<String> words) {
    TaskId current = slot.current().id();
    List<SlotHistory.Entry> running =
        slot.tasks().stream().filter(each -> runs(each.task())).toList();
    return new Judged(
        phase,
        told.id(),
        !running.isEmpty(),
        running.stream().anyMatch(each -> !phase.isFault() || !each.id().equals(current)),
        () -> name(slot) + " " + words.get());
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

  private boolean runs(Task task) {
    return task.isServing() && node(task).filter(node -> !node.isDown()).isPresent();
  }

  private Optional<Node> node(Task task) {
    return Optional.ofNullable(task.nodeId()).flatMap(view::node).map(Versioned::value);
  }

  private String unplaceable(SlotHistory slot) {
    Task task = slot.current().task();
    String error = String.valueOf(task.status().err());
    return task.status().isWaiting()
        ? "is " + error
        : "has no node: "
            + lostNode(slot).orElse("")
            + ConstraintMatches.of(view, task.spec()).unmet().orElse(error);
  }

  /** Describes the slot's last node if that meets the constraints but is unavailable. */
  private Optional<String> lostNode(SlotHistory slot) {
    Placement placement = slot.current().task().spec().placement();
    return slot.lastNode()
        .flatMap(
            id ->
                view.node(id)
                    .map(Versioned::value)
                    .filter(node -> Eligibility.meets(id, node, placement))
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

  static String ending(Task task) {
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
