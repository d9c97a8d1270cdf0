package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.DrainProgress.Phase;
import io.skep.orchestrator.DrainProgress.TaskProgress;
import io.skep.state.LocalData;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports what has become of each task that one service had on a drained node, according to the
 * swarm's state ({@code view}). Runs the service's planner as a dry run to learn why tasks remain.
 * A slot is one replica, and a canary is a trial task of an update. A task is "wanted" while its
 * desired state says it should run, and "runnable" if it also has not ended.
 */
final class Departures {
  private final SwarmView view;
  private final ServiceId id;
  private final @Nullable Service service;
  private final NodeId node;
  private final NodeDrain drain;
  private final Instant now;
  private final Plan.Builder dryRun = new Plan.Builder();

  private record PhaseAndReason(Phase phase, String reason) {}

  Departures(SwarmView view, ServiceId id, NodeId node, NodeDrain drain, Instant now) {
    this.view = view;
    this.id = id;
    this.service = view.service(id).map(Versioned::value).orElse(null);
    this.node = node;
    this.drain = drain;
    this.now = now;
  }

  private ServiceContext context() {
    return new ServiceContext(
        view,
        id,
        view.service(id).orElseThrow(),
        now,
        () -> ServiceContext.DRY_RUN_TASK_ID,
        Limits.DEFAULT,
        dryRun);
  }

  List<TaskProgress> all() {
    if (service != null) {
      ServicePlanner.planAllSlots(context());
    }
    List<TaskProgress> all = new ArrayList<>();
    for (SlotTasks slot :
        service != null && service.spec().isGlobal()
            ? SlotTasks.byNode(view, id)
            : SlotTasks.byNumber(view, id)) {
      slot.tasks().stream()
          .filter(this::wasOnNodeDuringDrain)
          .forEach(task -> all.add(departureOf(slot, task)));
    }
    return all;
  }

  private boolean isCanary(SlotTask task) {
    return service != null && service.isCanary(task.task().revision());
  }

  private boolean wasOnNodeDuringDrain(SlotTask task) {
    Instant ended = task.task().endedAt();
    return node.equals(task.task().nodeId())
        && task.task().state().isAfter(TaskState.PENDING)
        && (ended == null || !ended.isBefore(drain.since()));
  }

  /** Finds the task's replacement on another node, and how far the task's move has come. */
  private TaskProgress departureOf(SlotTasks slot, SlotTask task) {
    List<SlotTask> laterTasks =
        slot.tasks().stream()
            .filter(other -> other.versioned().createdIndex() > task.versioned().createdIndex())
            .filter(
                other -> !node.equals(other.task().nodeId()) && isCanary(other) == isCanary(task))
            .filter(other -> other.isWanted() || !other.task().createdAt().isBefore(drain.since()))
            .toList()
            .reversed();
    SlotTask replacement = laterTasks.stream().filter(SlotTask::isWanted).findFirst().orElse(null);
    Optional<String> problem = replacementProblem(replacement, laterTasks);
    PhaseAndReason status;
    boolean staysUntilDeadline = false;
    if (task.task().isRunnable()) {
      DrainWaitReason waitReason = // A one-off task is one that "skep run" has started.
          dryRun
              .drainWaitReason(task.id())
              .orElse(
                  OneOffNames.isOneOff(id) ? DrainWaitReason.ONE_OFF : DrainWaitReason.REPLACEMENT);
      staysUntilDeadline =
          !dryRun.changesDesiredState(task)
              && (waitReason.lastsToDeadline()
                  || (replacement != null && replacement.isUnplaceable()));
      status =
          dryRun.changesDesiredState(task)
              ? new PhaseAndReason(Phase.STOPPING, "")
              : new PhaseAndReason(
                  Phase.WAITING,
                  problem
                      .filter(_ -> waitReason == DrainWaitReason.REPLACEMENT)
                      .orElse(waitReason.message()));
    } else if (!task.hasEnded() && !view.node(node).orElseThrow().value().isDown()) {
      status = new PhaseAndReason(Phase.STOPPING, "");
    } else {
      status = statusAfterStop(task, replacement, problem);
    }
    boolean overdue =
        !task.isWanted()
            && drain.isOverdue(
                Objects.requireNonNullElse(task.task().endedAt(), task.task().updatedAt()));
    return new TaskProgress(
        task.id(),
        task.task(),
        status.phase(),
        status.reason(),
        replacement == null ? null : replacement.task().nodeId(),
        overdue,
        staysUntilDeadline);
  }

  private PhaseAndReason statusAfterStop(
      SlotTask task, @Nullable SlotTask replacement, Optional<String> problem) {
    if (service != null && replacement != null && runsOrCompleted(replacement)) {
      boolean isStable =
          replacement.task().desired() == TaskState.COMPLETE
              || replacement.hasEnded()
              || new DrainThrottle(context()).hasRunLongEnough(replacement);
      return new PhaseAndReason(isStable ? Phase.MOVED : Phase.STARTING, leftDataMessage(task));
    }
    if (replacement != null && replacement.isUnplaceable() && staysWithData(task)) {
      return new PhaseAndReason(
          Phase.STOPPED, "it stays with its data, and runs again when the node is active");
    }
    if (problem.isPresent()) {
      return new PhaseAndReason(Phase.UNREPLACED, problem.get());
    }
    if (replacement == null) {
      return new PhaseAndReason(
          task.isWanted() && dryRun.changesDesiredState(task) ? Phase.STOPPING : Phase.STOPPED, "");
    }
    return drain.isOver(now)
            && now.isAfter(replacement.task().createdAt().plus(DrainDeadline.DEFAULT))
        ? new PhaseAndReason(
            Phase.UNREPLACED, "its replacement is still " + replacement.task().state())
        : new PhaseAndReason(Phase.STARTING, "");
  }

  /** Returns a message that names a local volume that the task's slot left on the node, or "". */
  private String leftDataMessage(SlotTask task) {
    LocalData data = new LocalData(view);
    String serviceName = task.task().serviceName();
    return data.recordsOf(serviceName).stream()
        .filter(volume -> data.currentNode(volume.host()).equals(node))
        .filter(
            volume ->
                data.users()
                    .usersThatMovedAway(volume)
                    .anyMatch(
                        slotUse ->
                            slotUse.service().equals(serviceName)
                                && slotUse.slot() == task.task().slot()))
        .map(volume -> "its data stay behind in volume " + volume.name())
        .findFirst()
        .orElse("");
  }

  /** Whether the slot has local volumes ("homes"), and may never start on a node without them. */
  private boolean staysWithData(SlotTask task) {
    return service != null
        && view.dataPolicy(service.spec(), node) instanceof DataPolicy.Never
        && !view.shared().homes().of(task.task()).homes().isEmpty();
  }

  private static boolean runsOrCompleted(SlotTask task) {
    return task.task().state() == TaskState.RUNNING || task.task().state() == TaskState.COMPLETE;
  }

  private static Optional<String> replacementProblem(
      @Nullable SlotTask replacement, List<SlotTask> laterTasks) {
    if (replacement != null && replacement.isUnplaceable()) {
      return Optional.of("its replacement is pending: " + replacement.task().status().err());
    }
    return laterTasks.stream()
        .map(SlotTask::task)
        .filter(task -> task.outcome().isError())
        .findFirst()
        .map(
            task ->
                "its replacement has failed: "
                    + Objects.requireNonNullElse(task.status().err(), "no reason is known"));
  }
}
