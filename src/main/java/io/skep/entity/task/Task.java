package io.skep.entity.task;

import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.volume.ClusterMount;
import io.skep.model.volume.TaskVolume;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a task.
 *
 * @param revision the revision of the service that it was created for
 * @param notBefore the earliest time at which a waiting task may start
 * @param replaces the ended task that this one replaces, if any
 * @param addresses its addresses in overlay networks; null if it is in none
 * @param volumes the cluster (CSI) volumes that the scheduler chose for it
 * @param runningAt when the managers first learned that it runs, null if never
 * @param endedAt when the managers first learned that it has ended, null if it has not
 */
public record Task(
    ServiceId serviceId,
    String serviceName,
    Map<String, String> serviceLabels,
    long slot,
    @Nullable NodeId nodeId,
    long revision,
    TaskSpec spec,
    @Nullable EndpointSpec endpoint,
    TaskState desired,
    @Nullable Instant notBefore,
    @Nullable TaskId replaces,
    TaskStatus status,
    @Nullable List<GenericResource> resources,
    @Nullable List<AllocatedAddress> addresses,
    List<TaskVolume> volumes,
    Instant createdAt,
    Instant updatedAt,
    @Nullable Instant runningAt,
    @Nullable Instant endedAt,
    boolean removed) {
  public TaskState state() {
    return stateOf(status);
  }

  public TaskOutcome outcome() {
    return TaskOutcome.of(status);
  }

  /** Whether the task should run; still true for an ended task until the orchestrator reacts. */
  public boolean isWanted() {
    return desired.isWanted();
  }

  /** Whether the task runs or may still run: it should run, and has not ended. */
  public boolean isRunnable() {
    return isWanted() && !state().isTerminal();
  }

  /** Whether its node has reported that it started the container, or failed to. */
  public boolean hasStarted() {
    return runningAt != null
        || state() == TaskState.FAILED
        || state() == TaskState.COMPLETE
        || status.hasStartedContainer();
  }

  /** Whether the task should run and is in state running, even if it is about to fail. */
  public boolean isRunning() {
    return isWanted() && state() == TaskState.RUNNING;
  }

  /** Whether the task is running, still has its container, and has not failed its health check. */
  public boolean isServing() {
    return isWanted() && status.runsHealthily();
  }

  /** Whether the scheduler found no node for it, and stopping its predecessor would not help. */
  public boolean failedToSchedule() {
    return isWanted()
        && state() == TaskState.PENDING
        && status.err() != null
        && !waitsForPredecessor();
  }

  /** Whether it gets a node as soon as the previous task of its slot has stopped. */
  public boolean waitsForPredecessor() {
    return TaskStatus.NEEDS_RESOURCES.equals(status.err());
  }

  /** Whether it was rejected because its node could not get a cluster volume. */
  public boolean wasRejectedForVolume() {
    return TaskStatus.NO_VOLUME.equals(status.message());
  }

  /** Whether it has ended with an error, or has exited although its service should keep running. */
  public boolean hasFailed(ServiceSpec service) {
    return outcome() == TaskOutcome.COMPLETED
        ? !service.runsToCompletion() && !RestartPolicy.of(spec).expectsExit()
        : outcome().isError();
  }

  /** Whether it has completed, and its restart policy runs it again periodically. */
  public boolean isPeriodicRun() {
    return outcome() == TaskOutcome.COMPLETED && RestartPolicy.of(spec).isPeriodic();
  }

  /**
   * Whether replacing it counts as a restart attempt, and waits for the restart delay. A task on a
   * lost node counts only in the event logs of Skep releases up to 0.3.0, which did not set its
   * status message to {@link TaskStatus#INTERRUPTED}.
   */
  public boolean countsAsAttempt() {
    return switch (outcome()) {
      case COMPLETED, CRASHED, REJECTED, EVICTED, STOPPED -> true;
      case NOT_ENDED, INTERRUPTED, WITHDRAWN, VOLUME_LOST -> false;
      case NODE_LOST -> !TaskStatus.INTERRUPTED.equals(status.message());
    };
  }

  /** Whether a rolling update created it: it has {@code notBefore} but replaces no ended task. */
  public boolean isMadeByUpdate() {
    return replaces == null && notBefore != null;
  }

  /** Returns the addresses that the task occupies; none once it has ended. */
  public List<AllocatedAddress> heldAddresses() {
    return addresses == null || removed || state().isTerminal() ? List.of() : addresses;
  }

  /** Whether its container is yet to be created. With cluster volumes, it is created at start. */
  public boolean lacksContainer() {
    return TaskState.READY.isAfter(state())
        || (!volumes.isEmpty() && TaskState.RUNNING.isAfter(state()) && !status.hasContainerId());
  }

  /** Whether it has a writable mount of this cluster volume. */
  public boolean writesTo(VolumeId volume) {
    return ClusterMount.of(spec).stream()
        .filter(ClusterMount::writes)
        .anyMatch(
            mount -> volumes.contains(new TaskVolume(volume, mount.source(), mount.target())));
  }

  Task withStatus(TaskStatus newStatus, Instant now) {
    return copy(nodeId, desired, newStatus, resources, addresses, volumes, now, removed);
  }

  Task withAssignment(TaskEvent.TaskAssigned event, Instant now) {
    return copy(
        event.nodeId(),
        desired,
        event.status(),
        event.resources(),
        event.addresses(),
        Objects.requireNonNullElse(event.volumes(), List.of()),
        now,
        removed);
  }

  Task withDesired(TaskState newDesired, Instant now) {
    return copy(nodeId, newDesired, status, resources, addresses, volumes, now, removed);
  }

  Task markRemoved(Instant now) {
    return copy(nodeId, desired, status, resources, addresses, volumes, now, true);
  }

  private Task copy(
      @Nullable NodeId node,
      TaskState newDesired,
      TaskStatus newStatus,
      @Nullable List<GenericResource> newResources,
      @Nullable List<AllocatedAddress> newAddresses,
      List<TaskVolume> newVolumes,
      Instant now,
      boolean isRemoved) {
    return new Task(
        serviceId,
        serviceName,
        serviceLabels,
        slot,
        node,
        revision,
        spec,
        endpoint,
        newDesired,
        notBefore,
        replaces,
        newStatus,
        newResources,
        newAddresses,
        newVolumes,
        createdAt,
        now,
        runningAt == null && stateOf(newStatus) == TaskState.RUNNING ? now : runningAt,
        endedAt == null && stateOf(newStatus).isTerminal() ? now : endedAt,
        isRemoved);
  }

  private static TaskState stateOf(TaskStatus status) {
    TaskState state = status.state();
    return state == null ? TaskState.NEW : state;
  }

  /** The name of its slot, such as {@code db.1}; the service's name if the slot has no number. */
  public String slotName() {
    return slot > 0 ? serviceName + "." + slot : serviceName;
  }

  /** The task's name: {@code service.slot.id}, with the node's id as the slot of a global task. */
  public String name(TaskId id) {
    return serviceName + "." + (slot > 0 || nodeId == null ? slot : nodeId.value()) + "." + id;
  }
}
