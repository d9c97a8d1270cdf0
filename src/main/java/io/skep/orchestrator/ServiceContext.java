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
 * The input for planning one service, and the builder that collects the plan's commands. The view
 * is the swarm's state. A {@code cause} is the log index of the event that led to a command. A slot
 * is one replica. Canaries are a few tasks that try out a new spec beside the old tasks.
 */
record ServiceContext(
    SwarmView view,
    ServiceId id,
    Versioned<Service> entry,
    Instant now,
    Supplier<TaskId> newTaskIds,
    Limits limits,
    Plan.Builder plan) {
  /** The limit on the slots that one plan adds; the next plan continues from there. */
  static final int MAX_NEW_SLOTS = 5_000;

  static final TaskId DRY_RUN_TASK_ID = new TaskId("trial");

  private static final TaskSpec EMPTY_TEMPLATE =
      new TaskSpec(null, null, null, null, null, null, null, null, 0, null);

  /** Returns the same input with an empty plan, to find out what a planner would do. */
  ServiceContext forDryRun() {
    return new ServiceContext(
        view, id, entry, now, () -> DRY_RUN_TASK_ID, limits, new Plan.Builder());
  }

  /** Returns a context with the spec from before the canaries, and the same plan builder. */
  ServiceContext withStableSpec() {
    var stable =
        new Versioned<>(
            service().withoutCanaries(), entry.createdIndex(), entry.index(), desiredStateIndex());
    return new ServiceContext(view, id, stable, now, newTaskIds, limits, plan);
  }

  Service service() {
    return entry.value();
  }

  /** Returns why the service cannot roll back, such as a removed secret or a taken port. */
  Optional<Rejection> rollbackRejection() {
    return Optional.ofNullable(AutomatedSpecs.rollbackTarget(service()))
        .<Rejection>flatMap(previous -> ServiceLimits.check(limits, service().spec(), previous))
        .or(() -> ServiceRules.forAutoRollback(view, id).check(view));
  }

  /** Returns how many missing slots this plan may add: none if the service exceeds a limit. */
  long allowedNewSlots(long missing) {
    return missing <= 0 || ServiceLimits.checkStored(limits, service().spec()).isPresent()
        ? 0
        : Math.min(missing, MAX_NEW_SLOTS);
  }

  /** Whether the time is null or has been reached. If not, schedules a new plan for that time. */
  boolean isDueElseSchedule(@Nullable Instant time) {
    if (time != null && now.isBefore(time)) {
      plan.wakeAt(time);
      return false;
    }
    return true;
  }

  /** Returns the index of the last event that changed the desired state of the service. */
  long desiredStateIndex() {
    return entry.desiredIndex();
  }

  TaskSpec template() {
    return template(service());
  }

  static TaskSpec template(Service service) {
    TaskSpec template = service.spec().taskTemplate();
    return template == null ? EMPTY_TEMPLATE : template;
  }

  boolean isJob() {
    return service().spec().runsToCompletion();
  }

  /** Returns the desired state of a task that is to be started. */
  TaskState targetState() {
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
    Node state = node(node);
    return state == null || state.isDown();
  }

  /** Whether there is no need, or no way, to wait for the task to end. */
  boolean hasStopped(SlotTask task) {
    return task.hasEnded() || task.willNeverRun() || isLost(task.task().nodeId());
  }

  /** Whether tasks must leave the node: it is removed, down, leaving or past its drain deadline. */
  boolean mustVacate(@Nullable NodeId node) {
    Node state = node(node);
    return node != null
        && (state == null || state.isDown() || state.isLeaving() || isDrainOver(node));
  }

  private boolean isDrainOver(NodeId node) {
    return NodeDrain.of(view, node).filter(drain -> drain.isOver(now)).isPresent();
  }

  boolean isDrained(@Nullable NodeId node) {
    Node state = node(node);
    return state != null && state.isDrained();
  }

  /** Whether the node is set to drain, and its tasks still have time to leave. */
  boolean isDraining(@Nullable NodeId node) {
    return isDrained(node) && !mustVacate(node);
  }

  /**
   * Returns the index of the event that stops the task because its slot's local volumes move to
   * another node, or switch back to an older copy. Newer tasks get no node until that is over.
   */
  OptionalLong dataMoveStopIndex(SlotTask task) {
    return Stream.concat(
            Moves.moveRequiringStop(view, task.task()).map(Versioned::desiredIndex).stream(),
            view.shared().homes().switchBackIndex(task.task()).stream())
        .mapToLong(Long::longValue)
        .filter(index -> index > task.versioned().createdIndex())
        .findFirst();
  }

  /** Leaves a task on its draining node for now, and schedules a new plan at the deadline. */
  void deferDrain(SlotTask task, DrainWaitReason reason) {
    plan.recordDrainWait(task.id(), reason);
    NodeDrain.of(view, task.task().nodeId())
        .flatMap(NodeDrain::finiteDeadline)
        .ifPresent(plan::wakeAt);
  }

  /** The index of the event that forced tasks off the node, else {@link #desiredStateIndex}. */
  long vacateCauseIndex(NodeId node) {
    Versioned<Node> state = view.nodes().get(node);
    if (state == null) {
      return view.removalIndex("node", node.value()).orElse(desiredStateIndex());
    }
    boolean byDrain =
        state.value().isDrained() && !state.value().isDown() && !state.value().isLeaving();
    return byDrain ? state.desiredIndex() : state.index();
  }

  void createAndStart(long slot, @Nullable NodeId node, long cause) {
    plan.create(
        newTaskIds.get(),
        taskCreated(service().withoutCanaries(), slot, node, targetState(), null, null),
        cause);
  }

  /** Creates a task that waits in state READY until it is due. */
  void createReadyTask(
      long slot, @Nullable NodeId node, Instant notBefore, @Nullable TaskId replaces, long cause) {
    UpdateStatus status = service().updateStatus();
    if (replaces != null
        && service().hasPausedUpdate()
        && status != null
        && status.failedForMissingImage()) {
      createCopy(replaces, node, notBefore, cause); // The current spec's image is missing.
      return;
    }
    plan.create(
        newTaskIds.get(),
        taskCreated(service().withoutCanaries(), slot, node, TaskState.READY, notBefore, replaces),
        cause);
  }

  /** Creates a waiting task with the spec of the task that it replaces. */
  void createCopy(TaskId replaces, @Nullable NodeId node, Instant notBefore, long cause) {
    Task old = view.task(replaces).orElseThrow().value();
    plan.create(
        newTaskIds.get(),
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
    plan.create(
        newTaskIds.get(), taskCreated(service(), slot, null, targetState(), null, null), cause);
  }

  private TaskCreated taskCreated(
      Service source,
      long slot,
      @Nullable NodeId node,
      TaskState desired,
      @Nullable Instant notBefore,
      @Nullable TaskId replaces) {
    return new TaskCreated(
        id,
        service().name(),
        Immutable.sortedOrEmpty(source.spec().labels()),
        slot,
        node,
        source.revision(),
        template(source),
        source.spec().endpointSpec(),
        desired,
        notBefore,
        replaces);
  }
}
