package io.skep.protocol;

import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A task as the leader sends it to the node that must run it.
 *
 * @param desired the desired state; at READY the agent prepares the task and waits
 * @param status the last status that the managers know
 * @param causeIndex the log index of the event that caused the assignment; status reports repeat it
 * @param registryAuth the registry credentials for the image; the agent never stores them
 * @param surroundings the task's secrets, networks and the like; null if the manager sent none
 */
public record AssignedTask(
    TaskId id,
    ServiceId serviceId,
    String serviceName,
    Map<String, String> serviceLabels,
    long slot,
    NodeId nodeId,
    TaskSpec spec,
    @Nullable EndpointSpec endpoint,
    @Nullable List<GenericResource> resources,
    TaskState desired,
    TaskStatus status,
    long causeIndex,
    @Nullable RegistryAuth registryAuth,
    @Nullable TaskDependencies surroundings) {
  public AssignedTask {
    serviceLabels = Immutable.sortedOrEmpty(serviceLabels);
    resources = Immutable.list(resources);
  }

  public AssignedTask(
      TaskId id,
      ServiceId serviceId,
      String serviceName,
      Map<String, String> serviceLabels,
      long slot,
      NodeId nodeId,
      TaskSpec spec,
      @Nullable EndpointSpec endpoint,
      @Nullable List<GenericResource> resources,
      TaskState desired,
      TaskStatus status,
      long causeIndex) {
    this(
        id,
        serviceId,
        serviceName,
        serviceLabels,
        slot,
        nodeId,
        spec,
        endpoint,
        resources,
        desired,
        status,
        causeIndex,
        null,
        null);
  }

  public AssignedTask withRegistryAuth(@Nullable RegistryAuth auth) {
    return new AssignedTask(
        id,
        serviceId,
        serviceName,
        serviceLabels,
        slot,
        nodeId,
        spec,
        endpoint,
        resources,
        desired,
        status,
        causeIndex,
        auth,
        surroundings);
  }

  public AssignedTask withDependencies(@Nullable TaskDependencies dependencies) {
    return new AssignedTask(
        id,
        serviceId,
        serviceName,
        serviceLabels,
        slot,
        nodeId,
        spec,
        endpoint,
        resources,
        desired,
        status,
        causeIndex,
        registryAuth,
        dependencies);
  }

  public TaskDependencies dependencies() {
    return surroundings == null ? TaskDependencies.NONE : surroundings;
  }

  public AssignedTask withDesired(TaskState state) {
    return new AssignedTask(
        id,
        serviceId,
        serviceName,
        serviceLabels,
        slot,
        nodeId,
        spec,
        endpoint,
        resources,
        state,
        status,
        causeIndex,
        registryAuth,
        surroundings);
  }

  /** Returns {@code service.slot.id}; for a global service, the node's ID stands for the slot. */
  public String name() {
    return serviceName + "." + (slot == 0 ? nodeId.value() : Long.toString(slot)) + "." + id;
  }
}
