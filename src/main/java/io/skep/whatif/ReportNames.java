package io.skep.whatif;

import io.skep.audit.history.DisplayNames;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The names of services and nodes for a what-if report, including those removed since. */
final class ReportNames {
  private final Map<ServiceId, String> services = new HashMap<>();
  private final Map<NodeId, String> nodes = new HashMap<>();

  void addNames(SwarmView view) {
    DisplayNames names = new DisplayNames(view);
    view.services().keySet().forEach(id -> services.put(id, names.service(id)));
    Function<NodeId, String> hostnames = names.nodeNamer();
    view.nodes().keySet().forEach(id -> nodes.put(id, hostnames.apply(id)));
  }

  void addNames(SwarmView after, LoggedEvent event) {
    if (event.kind() == EntityKind.SERVICE) {
      ServiceId id = new ServiceId(event.id());
      services.computeIfAbsent(id, new DisplayNames(after)::service);
    } else if (event.kind() == EntityKind.NODE) {
      NodeId id = new NodeId(event.id());
      if (after.nodes().containsKey(id)) {
        nodes.put(id, new DisplayNames(after).node(id));
      }
    }
  }

  String service(ServiceId id) {
    return services.getOrDefault(id, DisplayNames.shortId(id.value()));
  }

  String node(NodeId id) {
    return nodes.getOrDefault(id, DisplayNames.shortId(id.value()));
  }

  /** Returns a name such as {@code web.1}, or {@code agent.HOSTNAME} for a global service. */
  String slot(Slot slot) {
    return service(slot.service())
        + "."
        + (slot.node() == null ? Long.toString(slot.number()) : node(slot.node()));
  }
}
