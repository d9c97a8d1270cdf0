package io.skep.diagnosis.verdict;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartCondition;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.orchestrator.Restarts;
import io.skep.orchestrator.VolumeWait;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Judges the slots of one service. */
final class SlotVerdicts {
  /** How long a task may take from when it is due until it runs. */
  static final Duration PATIENCE = Duration.ofMinutes(5);

  /** A program that exits with 0 and is restarted after such a delay is meant to run so. */
  private static final Duration PERIOD = Duration.ofMinutes(5);

  /** What a slot is doing, the most telling first. */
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

    /** Whether it will not mend by itself. */
    boolean isBroken() {
      return compareTo(STUCK) <= 0;
    }

    boolean isFault() {
      return compareTo(NODE_SILENT) <= 0;
    }

    String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The verdict of a slot.
   *
   * @param runs whether one of its tasks runs at this instant
   * @param serves whether one does so that is not part of a series of failures
   * @param reason computed only for the slot that speaks for the service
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
      return task.state() == TaskState.COMPLETE && !isRestartedAlways(task)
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
    if (task.isRunnable()
        && task.state() == TaskState.PENDING
        && task.status().err() != null
        && !TaskStatus.NEEDS_ROOM.equals(task.status().err())) {
      return of(slot, Phase.UNPLACEABLE, current, () -> "has no node: " + unplaceable(task));
    }
    return FailureSeries.of(view, service, slot)
        .filter(series -> !series.isOver(task, time))
        .filter(series -> series.count() > 1 || VolumeWait.of(task).isEmpty())
        .map(series -> failed(slot, series))
        .orElseGet(() -> withoutFailures(slot));
  }

  private boolean isRestartedAlways(Task task) {
    RestartPolicy policy = task.spec().restartPolicy();
    String condition = policy == null ? null : policy.condition();
    return !service.spec().runsToCompletion()
        && !RestartCondition.NONE.is(condition)
        && !RestartCondition.ON_FAILURE.is(condition);
  }

  private Judged failed(SlotHistory slot, FailureSeries series) {
    SlotHistory.Entry last = series.last();
    if (last == null) {
      return series.count() == 1
          ? of(slot, Phase.RESTARTING, slot.current(), () -> "has ended and is restarted")
          : of(slot, Phase.CRASH_LOOP, slot.current(), () -> "has ended " + inARow(series));
    }
    Task task = last.task();
    if (task.state() == TaskState.COMPLETE && FailureSeries.delay(task).compareTo(PERIOD) >= 0) {
      return of(slot, Phase.PERIODIC, last, () -> "has completed, and runs again after a delay");
    }
    if (series.count() == 1) {
      return of(slot, Phase.RESTARTING, last, () -> "has ended and is restarted: " + ending(task));
    }
    String words = inARow(series) + ", last: " + ending(task);
    return task.state() == TaskState.REJECTED
        ? of(slot, Phase.CANNOT_START, last, () -> "could not start " + words)
        : of(slot, Phase.CRASH_LOOP, last, () -> "has ended " + words);
  }

  private static String inARow(FailureSeries series) {
    return (series.isWhole() ? "" : "at least ") + series.count() + " times in a row";
  }

  private Judged withoutFailures(SlotHistory slot) {
    SlotHistory.Entry current = slot.current();
    Task task = current.task();
    if (task.status().hasLostContainer()) {
      return of(slot, Phase.RESTARTING, current, () -> "has ended, and its node cannot say how");
    }
    if (runs(task)) {
      return node(task).filter(Node::isOutOfReach).isPresent()
          ? of(slot, Phase.NODE_SILENT, current, () -> "is on a node that does not answer")
          : of(slot, Phase.RUNNING, current, () -> "runs");
    }
    Instant due = Objects.requireNonNullElse(task.notBefore(), task.createdAt());
    String error = task.status().err() == null ? "" : ": " + task.status().err();
    return task.isRunnable() && task.runningAt() == null && time.hasPassed(due.plus(PATIENCE))
        ? of(
            slot,
            Phase.STUCK,
            current,
            () ->
                "is still %s after %d minutes%s"
                    .formatted(task.state(), PATIENCE.toMinutes(), error))
        : VolumeWait.of(task)
            .map(why -> of(slot, Phase.WAITING_FOR_VOLUME, current, () -> "is " + why))
            .orElseGet(() -> of(slot, Phase.STARTING, current, () -> "is starting" + error));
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
        : service.name()
            + " on "
            + view.node(node)
                .map(entry -> entry.value().description())
                .map(NodeDescription::hostname)
                .orElse(node.value());
  }

  private boolean runs(Task task) {
    return task.isRunnable()
        && task.state() == TaskState.RUNNING
        && !task.status().hasLostContainer()
        && node(task).filter(node -> !node.isDown()).isPresent();
  }

  private Optional<Node> node(Task task) {
    return Optional.ofNullable(task.nodeId()).flatMap(view::node).map(Versioned::value);
  }

  private String unplaceable(Task task) {
    return ConstraintMatches.of(view, task.spec())
        .unmet()
        .orElse(String.valueOf(task.status().err()));
  }

  /** Says how a task has ended. */
  static String ending(Task task) {
    String error = task.status().err();
    if (error != null && !error.isEmpty()) {
      return error;
    }
    return task.state() == TaskState.COMPLETE
        ? "its program exited with code 0"
        : task.state().isTerminal() ? "its state is " + task.state() : "it has lost its node";
  }
}
