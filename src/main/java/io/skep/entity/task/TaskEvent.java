package io.skep.entity.task;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.LeftData;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.GenericResource;
import io.skep.model.volume.TaskVolume;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Events of a task. */
public sealed interface TaskEvent {
  /**
   * The task was created, in state pending.
   *
   * @param slot from 1 for replicas, from 0 for jobs, 0 for global tasks
   * @param nodeId the node on which a global task must run; null for others
   * @param revision the revision of the service that it was created for
   * @param serviceLabels the labels of the service at that time
   * @param desired READY if the task waits for its predecessor to stop, else RUNNING or COMPLETE
   * @param notBefore the earliest time at which a waiting task may start
   * @param replaces the ended task that this one replaces, null if there is none
   */
  record TaskCreated(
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
      @Nullable TaskId replaces)
      implements TaskEvent {
    public TaskCreated {
      serviceLabels = Immutable.sortedOrEmpty(serviceLabels);
    }
  }

  /**
   * The scheduler assigned the task to a node, with these generic resources.
   *
   * @param round what is needed to replay the decision; null in events of early Skep versions
   * @param addresses the task's addresses in overlay networks; null if it is in none
   * @param leftBehind the local volumes of its slot that stay on other nodes; null if there are
   *     none
   * @param volumes the task's cluster (CSI) volumes; null if it mounts none
   */
  record TaskAssigned(
      NodeId nodeId,
      TaskStatus status,
      @Nullable List<GenericResource> resources,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SchedulingRound round,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<AllocatedAddress> addresses,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<LeftData> leftBehind,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<TaskVolume> volumes)
      implements TaskEvent {
    public TaskAssigned(
        NodeId nodeId, TaskStatus status, @Nullable List<GenericResource> resources) {
      this(nodeId, status, resources, null, null, null, null);
    }

    public TaskAssigned {
      resources = Immutable.list(resources);
      addresses = Immutable.list(addresses);
      leftBehind = Immutable.list(leftBehind);
      volumes = Immutable.list(volumes);
    }
  }

  /** The status changed, as reported by the node or set by a manager. */
  record TaskStatusChanged(TaskStatus status) implements TaskEvent {}

  /** The desired state of the task changed. */
  record TaskDesired(TaskState desired) implements TaskEvent {}

  /** The task was removed; its events stay in the journal. */
  record TaskRemoved() implements TaskEvent {}
}
