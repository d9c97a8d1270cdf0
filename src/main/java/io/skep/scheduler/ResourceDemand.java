package io.skep.scheduler;

import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.node.GenericResource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The resources and host ports that each task of a group (one service revision) needs. A {@link
 * Claim} is that demand on one node; it is active until its task is told to stop.
 */
record ResourceDemand(ServiceId service, Reservation reservation, List<HostModePort> ports) {
  static ResourceDemand of(TaskGroup group) {
    return of(group.service(), group.spec(), group.endpoint());
  }

  static ResourceDemand of(ServiceId service, TaskSpec spec, @Nullable EndpointSpec endpoint) {
    return new ResourceDemand(service, Reservation.of(spec), HostModePort.of(endpoint));
  }

  Claim activeClaim(NodeId node, @Nullable List<GenericResource> genericResources) {
    return claim(node, genericResources, true);
  }

  Claim claim(NodeId node, @Nullable List<GenericResource> genericResources, boolean active) {
    return new Claim(node, service, reservation, genericResources, ports, active);
  }
}
