package io.skep.orchestrator;

import io.skep.entity.service.Service;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.DrainProgress.Departure;
import io.skep.orchestrator.DrainProgress.Phase;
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
 * Reports what has become of each task that one service had on a drained node. Runs the service's
 * planner as a dry run to learn why tasks are still there.
 */
final class Departures {
  private final SwarmView view;
  private final ServiceId id;
  private final @Nullable Service service;
  private final NodeId node;
  private final NodeDrain drain;
  private final Instant now;
  private final Plan.Draft plan = new Plan.Draft();

  private record Standing(Phase phase, String reason) {}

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
        () -> ServiceContext.TRIAL,
        Limits.DEFAULT,
        plan);
  }

  List<Departure> all() {
    if (service != null) {
      ServicePlanner.draft(context());
    }
    List<Departure> all = new ArrayList<>();
    for (SlotTasks slot :
        service != null && service.spec().isGlobal()
            ? SlotTasks.byNode(view, id)
            : SlotTasks.byNumber(view, id)) {
      slot.tasks().stream().filter(this::wasThere).forEach(task -> all.add(of(slot, task)));
    }
    return all;
  }

  private boolean isCanary(SlotTask task) {
    return service != null && service.isCanary(task.task().revision());
  }

  private boolean wasThere(SlotTask task) {
    Instant ended = task.task().endedAt();
    return node.equals(task.task().nodeId())
        && task.task().state().isAfter(TaskState.PENDING)
        && (ended == null || !ended.isBefore(drain.since()));
  }

  private Departure of(SlotTasks slot, SlotTask task) {
    List<SlotTask> later =
        slot.tasks().stream()
            .filter(other -> other.entry().createdIndex() > task.entry().createdIndex())
            .filter(
                other -> !node.equals(other.task().nodeId()) && isCanary(other) == isCanary(task))
            .filter(other -> other.isWanted() || !other.task().createdAt().isBefore(drain.since()))
            .toList()
            .reversed();
    SlotTask next = later.stream().filter(SlotTask::isWanted).findFirst().orElse(null);
    Optional<String> trouble = trouble(next, later);
    Standing standing;
    boolean stays = false;
    if (task.task().isRunnable()) {
      DrainWait why =
          plan.waitOf(task.id()).orElse(OneOff.is(id) ? DrainWait.ONE_OFF : DrainWait.REPLACEMENT);
      stays =
          !plan.hasTold(task) && (why.lastsToDeadline() || (next != null && next.isUnplaceable()));
      standing =
          plan.hasTold(task)
              ? new Standing(Phase.STOPPING, "")
              : new Standing(
                  Phase.WAITING,
                  trouble.filter(_ -> why == DrainWait.REPLACEMENT).orElse(why.words()));
    } else if (!task.hasEnded() && !view.node(node).orElseThrow().value().isDown()) {
      standing = new Standing(Phase.STOPPING, "");
    } else {
      standing = afterStop(task, next, trouble);
    }
    boolean overdue =
        !task.isWanted()
            && drain.isOverdue(
                Objects.requireNonNullElse(task.task().endedAt(), task.task().updatedAt()));
    return new Departure(
        task.id(),
        task.task(),
        standing.phase(),
        standing.reason(),
        next == null ? null : next.task().nodeId(),
        overdue,
        stays);
  }

  private Standing afterStop(SlotTask task, @Nullable SlotTask next, Optional<String> trouble) {
    if (service != null && next != null && isUp(next)) {
      boolean proven =
          next.task().desired() == TaskState.COMPLETE
              || next.hasEnded()
              || new DrainPace(context()).isProven(next);
      return new Standing(proven ? Phase.MOVED : Phase.STARTING, leftBehind(task));
    }
    if (next != null && next.isUnplaceable() && staysWithData(task)) {
      return new Standing(
          Phase.STOPPED, "it stays with its data, and runs again when the node is active");
    }
    if (trouble.isPresent()) {
      return new Standing(Phase.UNREPLACED, trouble.get());
    }
    if (next == null) {
      return new Standing(
          task.isWanted() && plan.hasTold(task) ? Phase.STOPPING : Phase.STOPPED, "");
    }
    return drain.isOver(now) && now.isAfter(next.task().createdAt().plus(DrainDeadline.DEFAULT))
        ? new Standing(Phase.UNREPLACED, "its replacement is still " + next.task().state())
        : new Standing(Phase.STARTING, "");
  }

  /** Returns a message that names the volume left on the node by the task's slot, or "". */
  private String leftBehind(SlotTask task) {
    LocalData data = new LocalData(view);
    String name = task.task().serviceName();
    return data.of(name).stream()
        .filter(record -> data.node(record.host()).equals(node))
        .filter(
            record ->
                data.users()
                    .whoLeft(record)
                    .anyMatch(
                        user -> user.service().equals(name) && user.slot() == task.task().slot()))
        .map(record -> "its data stay behind in volume " + record.name())
        .findFirst()
        .orElse("");
  }

  private boolean staysWithData(SlotTask task) {
    return service != null
        && view.dataPolicy(service.spec(), node) instanceof DataPolicy.Never
        && !view.shared().homes().of(task.task()).homes().isEmpty();
  }

  private static boolean isUp(SlotTask task) {
    return task.task().state() == TaskState.RUNNING || task.task().state() == TaskState.COMPLETE;
  }

  private static Optional<String> trouble(@Nullable SlotTask next, List<SlotTask> later) {
    if (next != null && next.isUnplaceable()) {
      return Optional.of("its replacement is pending: " + next.task().status().err());
    }
    return later.stream()
        .map(SlotTask::task)
        .filter(task -> task.outcome().isError())
        .findFirst()
        .map(
            task ->
                "its replacement has failed: "
                    + Objects.requireNonNullElse(task.status().err(), "no reason is known"));
  }
}
