package io.skep.command.admission;

import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceRejection.NoPortLeft;
import io.skep.entity.service.ServiceRejection.PortTaken;
import io.skep.model.Feature;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks published ports: one in the routing mesh belongs to a single service, while services may
 * share ports that are published in host mode.
 */
final class PublishedPortRules {
  // lock modes; commands share a lock if they use the same mode
  private static final String EXPLICIT_PORT_MODE = "named";
  private static final String HOST_MODE = "published on hosts";

  private PublishedPortRules() {}

  /** Refuses new labels that bind ports to host addresses, until all nodes can support them. */
  static Optional<Rejection> checkSupported(
      SwarmView view, @Nullable Service before, ServiceSpec spec) {
    PublishLabels requested = PublishLabels.of(spec.labels());
    return requested.equals(PublishLabels.NONE)
            || view.supports(Feature.PUBLISH_ADDRESSES)
            || (before != null && requested.equals(PublishLabels.of(before.spec().labels())))
        ? Optional.empty()
        : Optional.of(Feature.PUBLISH_ADDRESSES.unsupportedRejection());
  }

  /** Adds the locks that keep concurrent commands from taking the same port. */
  static void lock(ServiceSpec spec, LockSet locks) {
    for (PortConfig port : Endpoints.ports(spec)) {
      if (Endpoints.isDynamic(port)) { // the swarm picks the port number
        locks.exclusive(LockNames.AUTO_ASSIGNED_PORTS);
      } else if (port.publishedPort() != 0) {
        if (Endpoints.isIngress(port)) {
          locks.exclusive(LockNames.port(port));
        } else {
          locks.shared(LockNames.port(port), HOST_MODE);
        }
        if (Endpoints.isInDynamicRange(port)) {
          locks.shared(LockNames.AUTO_ASSIGNED_PORTS, EXPLICIT_PORT_MODE);
        }
      }
    }
  }

  /** Refuses a spec that publishes a port of another service. */
  static Optional<Rejection> checkPortsFree(SwarmView view, ServiceId id, ServiceSpec spec) {
    Map<Long, List<PortConfig>> requested =
        Endpoints.ports(spec).stream()
            .filter(port -> port.publishedPort() != 0)
            .collect(Collectors.groupingBy(PortConfig::publishedPort));
    if (!requested.isEmpty()) {
      for (Map.Entry<ServiceId, Versioned<Service>> other : view.services().entrySet()) {
        if (!other.getKey().equals(id)) {
          Service service = other.getValue().value();
          for (PortConfig port : ports(view, other.getKey(), service)) {
            if (requested.getOrDefault(port.publishedPort(), List.of()).stream()
                .anyMatch(own -> conflicts(own, port))) {
              return Optional.of(
                  new PortTaken(
                      port.publishedPort(),
                      service.name(),
                      other.getKey().value(),
                      Endpoints.isIngress(port)));
            }
          }
        }
      }
    }
    return view.shared().addresses().hasPortsFor(id, spec)
        ? Optional.empty()
        : Optional.of(new NoPortLeft());
  }

  /** The ports of a service, including those that the swarm assigned. */
  private static List<PortConfig> ports(SwarmView view, ServiceId id, Service service) {
    List<PortConfig> declared = Endpoints.ports(service.spec());
    return declared.isEmpty()
        ? declared
        : view.shared().addresses().of(id).map(ServiceAddresses::ports).orElse(declared);
  }

  private static boolean conflicts(PortConfig a, PortConfig b) {
    return a.publishedPort() == b.publishedPort()
        && String.valueOf(a.protocol()).equals(b.protocol())
        && (Endpoints.isIngress(a) || Endpoints.isIngress(b));
  }
}
