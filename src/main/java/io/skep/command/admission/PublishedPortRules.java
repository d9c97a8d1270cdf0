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
  private static final String NAMED = "named";
  private static final String ON_HOSTS = "published on hosts";

  private PublishedPortRules() {}

  /** Refuses new labels that bind ports to host addresses while a node may not support them. */
  static Optional<Rejection> tooNew(SwarmView view, @Nullable Service before, ServiceSpec spec) {
    PublishLabels wanted = PublishLabels.of(spec.labels());
    return wanted.equals(PublishLabels.NONE)
            || view.allows(Feature.PUBLISH_ADDRESSES)
            || (before != null && wanted.equals(PublishLabels.of(before.spec().labels())))
        ? Optional.empty()
        : Optional.of(Feature.PUBLISH_ADDRESSES.refusal());
  }

  static void lock(ServiceSpec spec, LockSet locks) {
    for (PortConfig port : Endpoints.ports(spec)) {
      if (Endpoints.isOpen(port)) {
        locks.alone(LockNames.PICKED_PORTS);
      } else if (port.publishedPort() != 0) {
        if (Endpoints.isIngress(port)) {
          locks.alone(LockNames.port(port));
        } else {
          locks.together(LockNames.port(port), ON_HOSTS);
        }
        if (Endpoints.mayBePicked(port)) {
          locks.together(LockNames.PICKED_PORTS, NAMED);
        }
      }
    }
  }

  /** Refuses a spec that publishes a port of another service. */
  static Optional<Rejection> taken(SwarmView view, ServiceId self, ServiceSpec spec) {
    Map<Long, List<PortConfig>> wanted =
        Endpoints.ports(spec).stream()
            .filter(port -> port.publishedPort() != 0)
            .collect(Collectors.groupingBy(PortConfig::publishedPort));
    if (!wanted.isEmpty()) {
      for (Map.Entry<ServiceId, Versioned<Service>> other : view.services().entrySet()) {
        if (!other.getKey().equals(self)) {
          Service service = other.getValue().value();
          for (PortConfig port : ports(view, other.getKey(), service)) {
            if (wanted.getOrDefault(port.publishedPort(), List.of()).stream()
                .anyMatch(mine -> clash(mine, port))) {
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
    return view.shared().addresses().hasPortsFor(self, spec)
        ? Optional.empty()
        : Optional.of(new NoPortLeft());
  }

  /** The ports of a service, including those that the swarm assigned. */
  private static List<PortConfig> ports(SwarmView view, ServiceId id, Service service) {
    List<PortConfig> named = Endpoints.ports(service.spec());
    return named.isEmpty()
        ? named
        : view.shared().addresses().of(id).map(ServiceAddresses::ports).orElse(named);
  }

  private static boolean clash(PortConfig a, PortConfig b) {
    return a.publishedPort() == b.publishedPort()
        && String.valueOf(a.protocol()).equals(b.protocol())
        && (Endpoints.isIngress(a) || Endpoints.isIngress(b));
  }
}
