package io.skep.orchestrator;

import io.skep.command.admission.ServiceRules;
import io.skep.entity.node.Node;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.limit.ServiceLimits;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.Moves;
import io.skep.state.NodeDrain;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The input for planning one service, and the builder that collects the plan's commands. A {@code
 * cause} is the log index of the event that led to a command.
 */
record ServiceContext(
    SwarmView view,
    ServiceId id,
    Versioned<Service> entry,
    Instant now,
    Supplier<TaskId> ids,
    Limits limits,
    Plan.Draft draft) {
  /** The limit on the slots that one plan adds; the next plan continues from there. */
  static final int STEP = 5_000;

  static final TaskId TRIAL = new TaskId("trial");

  private static final TaskSpec EMPTY =
      new TaskSpec(null, null, null, null, null, null, null, null, 0, null);

  /** Returns the same input with an empty plan, to find out what a planner would do. */
  ServiceContext withNewDraft() {
    return new ServiceContext(view, id, entry, now, () -> TRIAL, limits, new Plan.Draft());
  }

  /** Returns the context with the service's pre-canary spec, and the same plan builder. */
  ServiceContext stable() {
    var stable =
        new Versioned<>(service().stable(), entry.createdIndex(), entry.index(), desiredIndex());
    return new ServiceContext(view, id, stable, now, ids, limits, draft);
  }

  Service service() {
    return entry.value();
  }

  /**
   * Returns why the service cannot roll back to its previous spec; for example, a secret may have
   * been removed, or another service may use its port.
   */
  Optional<Rejection> againstPrevious() {
    return Optional.ofNullable(AutomatedSpecs.fallback(service()))
        .<Rejection>flatMap(previous -> ServiceLimits.check(limits, service().spec(), previous))
        .or(() -> ServiceRules.goingBack(view, id).against(view));
  }

  /** Returns how many of the missing slots this plan may add. */
  long addable(long missing) {
    return missing <= 0 || ServiceLimits.hold(limits, service().spec()).isPresent()
        ? 0
        : Math.min(missing, STEP);
  }

  /** Whether the time is null or has been reached. If not, schedules a new plan for that time. */
  boolean hasCome(@Nullable Instant time) {
    if (time != null && now.isBefore(time)) {
      draft.wakeAt(time);
      return false;
    }
    return true;
  }

  /** Returns the index of the last event that changed the desired state of the service. */
  long desiredIndex() {
    return entry.desiredIndex();
  }

  TaskSpec template() {
    return template(service());
  }

  static TaskSpec template(Service service) {
    TaskSpec template = service.spec().taskTemplate();
    return template == null ? EMPTY : template;
  }

  boolean isJob() {
    return service().spec().runsToCompletion();
  }

  /** Returns the final desired state of the service's tasks. */
  TaskState goal() {
    return isJob() ? TaskState.COMPLETE : TaskState.RUNNING;
  }

  @Nullable Node node(@Nullable NodeId node) {
    return node == null ? null : view.node(node).map(Versioned::value).orElse(null);
  }

  /** Whether the node was removed or is down, so that its tasks cannot be controlled. */
  boolean isLost(@Nullable NodeId node) {
    if (node == null) {
      return false;
    }
    Node there = node(node);
    return there == null || there.isDown();
  }

  /** Whether there is no need, or no way, to wait for the task to end. */
  boolean hasStopped(SlotTask task) {
    return task.hasEnded() || task.willNeverRun() || isLost(task.task().nodeId());
  }

  /** Whether tasks must leave the node: it is removed, down, leaving or past its drain deadline. */
  boolean isInvalid(@Nullable NodeId node) {
    Node there = node(node);
    return node != null
        && (there == null || there.isDown() || there.isLeaving() || hasExpired(node));
  }

  private boolean hasExpired(NodeId node) {
    return NodeDrain.of(view, node).filter(drain -> drain.isOver(now)).isPresent();
  }

  boolean isDrained(@Nullable NodeId node) {
    Node there = node(node);
    return there != null && there.isDrained();
  }

  /** Whether the node is set to drain, and its tasks still have time to leave. */
  boolean isDraining(@Nullable NodeId node) {
    return isDrained(node) && !isInvalid(node);
  }

  /**
   * Returns the index of the event that stops the task because its slot's data move to another node
   * or switch to an older copy. Tasks created later get no node until the move is over.
   */
  OptionalLong stopForMove(SlotTask task) {
    return Stream.concat(
            Moves.stopping(view, task.task()).map(Versioned::desiredIndex).stream(),
            view.shared().homes().returnOf(task.task()).stream())
        .mapToLong(Long::longValue)
        .filter(index -> index > task.entry().createdIndex())
        .findFirst();
  }

  /** Leaves a task on its draining node for now, and schedules a new plan at the deadline. */
  void keep(SlotTask task, DrainWait why) {
    draft.waits(task.id(), why);
    NodeDrain.of(view, task.task().nodeId()).flatMap(NodeDrain::end).ifPresent(draft::wakeAt);
  }

  /** Returns the index of the event that forced tasks off the node, else {@link #desiredIndex}. */
  long causeOfInvalid(NodeId node) {
    Versioned<Node> there = view.nodes().get(node);
    if (there == null) {
      return view.removalOf("node", node.value()).orElse(desiredIndex());
    }
    boolean byDesired =
        there.value().isDrained() && !there.value().isDown() && !there.value().isLeaving();
    return byDesired ? there.desiredIndex() : there.index();
  }

  /** Creates a task that starts immediately. */
  void createFirst(long slot, @Nullable NodeId node, long cause) {
    draft.create(ids.get(), task(service().stable(), slot, node, goal(), null, null), cause);
  }

  /** Creates a task that waits in state READY until it is due. */
  void createWaiting(
      long slot, @Nullable NodeId node, Instant notBefore, @Nullable TaskId replaces, long cause) {
    UpdateStatus status = service().updateStatus();
    if (replaces != null && service().hasPaused() && status != null && status.lacksImage()) {
      createCopy(replaces, node, notBefore, cause); // The current spec's image is missing.
      return;
    }
    draft.create(
        ids.get(),
        task(service().stable(), slot, node, TaskState.READY, notBefore, replaces),
        cause);
  }

  /** Creates a waiting task with the spec of the task that it replaces. */
  void createCopy(TaskId replaces, @Nullable NodeId node, Instant notBefore, long cause) {
    Task old = view.task(replaces).orElseThrow().value();
    draft.create(
        ids.get(),
        new TaskCreated(
            id,
            old.serviceName(),
            old.serviceLabels(),
            old.slot(),
            node,
            old.revision(),
            old.spec(),
            old.endpoint(),
            TaskState.READY,
            notBefore,
            replaces),
        cause);
  }

  /** Creates a canary. No other task gets the current spec until the canaries are promoted. */
  void createCanary(long slot, long cause) {
    draft.create(ids.get(), task(service(), slot, null, goal(), null, null), cause);
  }

  private TaskCreated task(
      Service of,
      long slot,
      @Nullable NodeId node,
      TaskState desired,
      @Nullable Instant notBefore,
      @Nullable TaskId replaces) {
    return new TaskCreated(
        id,
        service().name(),
        Immutable.sortedOrEmpty(of.spec().labels()),
        slot,
        node,
        of.revision(),
        template(of),
        of.spec().endpointSpec(),
        desired,
        notBefore,
        replaces);
  }
}
