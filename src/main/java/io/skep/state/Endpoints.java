package io.skep.state;

import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.PublishMode;
import io.skep.model.spec.ResolutionMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Queries on a service's networks and published ports. {@link SharedObjects} has all networks. */
public final class Endpoints {
  private static final long MAX_PORT = 65_535;

  private Endpoints() {}

  public static List<NetworkAttachment> networks(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    List<NetworkAttachment> taskNetworks = task == null ? null : task.networks();
    if (taskNetworks != null && !taskNetworks.isEmpty()) {
      return taskNetworks;
    }
    List<NetworkAttachment> legacy = spec.networks();
    return legacy == null ? List.of() : legacy;
  }

  public static boolean usesIngress(ServiceSpec spec) {
    return ports(spec).stream().anyMatch(Endpoints::isIngress);
  }

  /** Whether the port is published in the routing mesh, not in host mode. */
  public static boolean isIngress(PortConfig port) {
    return !PublishMode.HOST.is(port.publishMode());
  }

  /** Whether the spec leaves the published port number for the swarm to assign. */
  public static boolean isDynamic(PortConfig port) {
    return PortAllocations.isDynamic(port);
  }

  public static boolean isInDynamicRange(PortConfig port) {
    return PortAllocations.isInDynamicRange(port.publishedPort());
  }

  public static List<PortConfig> ports(ServiceSpec spec) {
    EndpointSpec endpoint = spec.endpointSpec();
    List<PortConfig> ports = endpoint == null ? null : endpoint.ports();
    return ports == null ? List.of() : ports;
  }

  /** Whether all published ports are valid. Docker Swarm allocates no addresses otherwise. */
  public static boolean hasValidPorts(ServiceSpec spec) {
    return ports(spec).stream().allMatch(port -> port.publishedPort() <= MAX_PORT);
  }

  public static boolean hasNoPortsOrNetworks(ServiceSpec spec) {
    return ports(spec).isEmpty() && networks(spec).isEmpty();
  }

  /** Returns the networks in which the service has a virtual IP, the ingress network first. */
  public static List<NetworkId> virtualIpNetworks(ServiceSpec spec, SharedObjects shared) {
    List<NetworkId> all = new ArrayList<>();
    if (usesIngress(spec)) {
      shared.ingress().ifPresent(all::add);
    }
    EndpointSpec endpoint = spec.endpointSpec();
    if (endpoint != null && ResolutionMode.DNSRR.is(endpoint.mode())) {
      return all;
    }
    for (NetworkAttachment each : networks(spec)) {
      NetworkId id = findNetworkId(each.target(), shared);
      if (id != null && !all.contains(id)) {
        all.add(id);
      }
    }
    return all;
  }

  public static List<NetworkId> taskNetworks(
      TaskSpec task, ServiceSpec service, SharedObjects shared) {
    List<NetworkId> all = new ArrayList<>();
    if (usesIngress(service)) {
      shared.ingress().ifPresent(all::add);
    }
    List<NetworkAttachment> taskAttachments = task.networks();
    for (NetworkAttachment each :
        taskAttachments == null || taskAttachments.isEmpty()
            ? networks(service)
            : taskAttachments) {
      NetworkId id = findNetworkId(each.target(), shared);
      if (id != null && !all.contains(id)) {
        all.add(id);
      }
    }
    return all;
  }

  public static @Nullable NetworkId findNetworkId(@Nullable String idOrName, SharedObjects shared) {
    if (idOrName == null || idOrName.isEmpty()) {
      return null;
    }
    NetworkId id = new NetworkId(idOrName);
    return shared.networks().containsKey(id)
        ? id
        : shared.named(EntityKind.NETWORK, idOrName).map(NetworkId::new).orElse(null);
  }
}
