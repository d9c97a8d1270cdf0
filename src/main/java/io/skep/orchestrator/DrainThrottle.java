package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateOrder;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides how fast a service's tasks may leave a draining node, by update settings and health. A
 * slot is one replica. A wanted task should run; a runnable one also has not ended.
 */
final class DrainThrottle {
  /**
   * How long a task must have run before a drain relies on it, unless the update monitor period is
   * shorter. Without a health check, a task that is about to crash looks healthy at first.
   */
  private static final Duration MIN_STABLE_TIME = Duration.ofSeconds(5);

  private final ServiceContext service;
  private final UpdateConfig config;
  private final Duration stableTime;

  DrainThrottle(ServiceContext service) {
    this.service = service;
    this.config =
        Objects.requireNonNullElse(service.service().spec().updateConfig(), UpdateConfig.of(0));
    this.stableTime = Collections.min(List.of(config.monitorOrDefault(), MIN_STABLE_TIME));
  }

  long parallelism() {
    return config.parallelism() == 0 ? Long.MAX_VALUE : config.parallelism();
  }

  /** Whether the replacement starts first. Never with volume data, which would then diverge. */
  boolean startsFirst(SlotTask task) {
    return UpdateOrder.START_FIRST.is(config.order())
        && !hasLocalData(task)
        && !hasExclusiveVolume(task.task());
  }

  /** Whether the task has a cluster volume that a task on another node could not use as well. */
  private boolean hasExclusiveVolume(Task task) {
    return task.volumes().stream()
        .anyMatch(
            each ->
                service
                    .view()
                    .shared()
                    .volumes()
                    .get(each.id())
                    .map(Volume::mode)
                    .filter(
                        mode ->
                            mode.attachesToOneNode()
                                || !mode.allowsSharing(task.writesTo(each.id()), true))
                    .isPresent());
  }

  /** Whether the slot has local volumes on a node (its "homes") that its data policy protects. */
  boolean hasLocalData(SlotTask task) {
    return !(DataPolicy.of(service.service().spec()) instanceof DataPolicy.MoveFreely)
        && !service
            .view()
            .shared()
            .homes()
            .of(task.task())
            .homesOf(LocalVolumes.allDataSources(task.task().spec()))
            .isEmpty();
  }

  /** Whether the task cannot leave a node under maintenance, and so runs until the deadline. */
  boolean staysForMaintenance(SlotTask task) {
    NodeId node = task.task().nodeId();
    return node != null
        && service.view().isUnderMaintenance(node)
        && (hasLocalData(task)
            || service.service().spec().label(DataHosts.LABEL).isPresent() // names data hosts
            || !DrainDataRule.fitsElsewhere(service.view(), service.service().spec(), node));
  }

  /** Whether the task is running, and will still be after the commands that are being planned. */
  boolean keepsRunning(SlotTask task) {
    return task.task().isRunning()
        && !service.plan().changesDesiredState(task)
        && !service.mustVacate(task.task().nodeId());
  }

  /** Whether the task can serve the requests of the leaving task. */
  boolean canTakeOverFrom(SlotTask task, SlotTask leaving) {
    return !task.id().equals(leaving.id())
        && keepsRunning(task)
        && task.task().isServing()
        && (!isNodeUnresponsive(task) || isNodeUnresponsive(leaving))
        && hasRunLongEnough(task);
  }

  boolean hasRunLongEnough(SlotTask task) {
    return hasRunFor(task, stableTime);
  }

  private boolean isNodeUnresponsive(SlotTask task) {
    Node node = service.node(task.task().nodeId());
    return node != null && node.isSilent();
  }

  /** Whether a replacement in the slot has not yet run for the update delay. */
  boolean isInDelay(SlotTasks slot) {
    Duration delay = Collections.max(List.of(stableTime, Duration.ofNanos(config.delay())));
    return slot.tasks().stream()
        .filter(task -> keepsRunning(task) && task.task().replaces() != null)
        .anyMatch(task -> !service.isDraining(task.task().nodeId()) && !hasRunFor(task, delay));
  }

  /**
   * Whether the slot temporarily has no running task. False for slots that the drain does not wait
   * for: those that have stopped restarting, found no node even before the drain, stay with their
   * data on a drained node, or have paused an update by failing.
   */
  boolean isDown(SlotTasks slot, Instant drainedAt) {
    return slot.tasks().stream().noneMatch(this::keepsRunning)
        && slot.wantedTasks().stream()
            .filter(
                task ->
                    !service.service().hasPausedUpdate()
                        || task.task().revision() != service.service().revision())
            .anyMatch(
                task ->
                    !task.isUnplaceable()
                        || !(task.task().createdAt().isBefore(drainedAt)
                            || awaitedDrainedNode(task).isPresent()));
  }

  /** Returns the drained node with the task's data, if the policy is never to start without it. */
  Optional<NodeId> awaitedDrainedNode(SlotTask task) {
    SwarmView view = service.view();
    LocalData data = new LocalData(view);
    return data.awaitedDataNode(task.task())
        .map(data::currentNode)
        .filter(id -> view.dataPolicy(service.service().spec(), id) instanceof DataPolicy.Never)
        .filter(id -> view.node(id).filter(node -> node.value().isDrained()).isPresent());
  }

  /** Whether the task is in an update's monitor period, in which its end counts as a failure. */
  boolean isMonitoredByUpdate(SlotTask task) {
    Service serviceState = service.service();
    UpdateConfig rollout =
        Objects.requireNonNullElse(serviceState.rolloutConfig(), UpdateConfig.of(0));
    return task.isMadeByUpdate()
        && task.task().isRunnable()
        && task.task().state() != TaskState.PENDING
        && task.task().revision() == serviceState.revision()
        && (serviceState.updateStatus() == null
            || !(serviceState.hasNoOpenUpdate() || serviceState.hasPausedUpdate()))
        && !hasRunFor(task, rollout.monitorOrDefault().plusMillis(1));
  }

  private boolean hasRunFor(SlotTask task, Duration time) {
    Instant runningAt = task.task().runningAt();
    return runningAt != null && service.isDueElseSchedule(runningAt.plus(time));
  }
}
