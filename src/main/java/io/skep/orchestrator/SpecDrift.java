package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.address.PublishLabels;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Placement;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.RebalanceLabel;
import io.skep.model.spec.ResolutionMode;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Finds tasks that do not match the current spec of their service. */
public final class SpecDrift {
  private final ServiceContext service;

  /** Cached because a plan checks each task many times, and comparing specs dominates its cost. */
  private final Map<TaskId, Boolean> cache = new HashMap<>();

  SpecDrift(ServiceContext service) {
    this.service = service;
  }

  boolean isOutdated(SlotTask slotTask) {
    return slotTask.task().revision() != service.service().revision()
        && cache.computeIfAbsent(
            slotTask.id(), id -> isOutdated(service.view(), service.service(), slotTask.task()));
  }

  /** Whether the task is outdated. A placement change counts only if the node no longer fits. */
  public static boolean isOutdated(SwarmView view, Service service, Task task) {
    if (task.revision() == service.revision()) {
      return false;
    }
    // Causes outside the template: a rebalance has marked the task's slot (replica) to move, a
    // rollback sends it back to its data on another node, or its socket access or ports differ.
    if (task.revision() < RebalanceLabel.requestedAtRevision(service.spec(), task.slot())
        || view.shared().homes().mustReturnToData(task)
        || !DockerSocketLabels.of(service.spec())
            .equals(DockerSocketLabels.of(task.serviceLabels(), task.spec()))
        || !sameEndpoint(task.endpoint(), service.spec().endpointSpec())
        || !PublishLabels.of(service.spec().labels())
            .hasSameBindings(PublishLabels.of(task.serviceLabels()), ports(task.endpoint()))) {
      return true;
    }
    TaskSpec template = ServiceContext.template(service);
    if (template.equals(task.spec())) {
      return false;
    }
    return !template.withPlacement(null).equals(task.spec().withPlacement(null))
        || !nodeMeets(view, task.nodeId(), template.placement());
  }

  /**
   * Whether a canary (a trial task of an update) must not be listed as up to date. With a running
   * canary for every replica, the Docker CLI would wrongly report that the update has converged.
   */
  public static boolean isHiddenCanary(Service service, Task task) {
    return service.isCanary(task.revision())
        && task.state() == TaskState.RUNNING
        && CanaryPolicy.of(service.spec())
            .filter(policy -> policy.count() >= service.spec().replicas().orElse(1L))
            .isPresent();
  }

  private static boolean nodeMeets(
      SwarmView view, @Nullable NodeId id, @Nullable Placement placement) {
    Node node = id == null ? null : view.node(id).map(Versioned::value).orElse(null);
    return id != null && node != null && Eligibility.meetsConstraints(id, node, placement);
  }

  private static boolean sameEndpoint(@Nullable EndpointSpec a, @Nullable EndpointSpec b) {
    return mode(a).equals(mode(b)) && Objects.equals(ports(a), ports(b));
  }

  private static String mode(@Nullable EndpointSpec endpoint) {
    String mode = endpoint == null ? null : endpoint.mode();
    return mode == null || mode.isEmpty() ? ResolutionMode.VIP.toString() : mode;
  }

  private static List<PortConfig> ports(@Nullable EndpointSpec endpoint) {
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    return ports == null ? List.of() : ports;
  }
}
