package io.skep.state;

import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeEvent;
import io.skep.model.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An index of the manager nodes, which avoids a scan of all nodes. Thread-safe. */
final class ManagerNodes {
  private volatile Map<NodeId, ManagerStatus> managers = Map.of();

  ManagerNodes(SwarmView view) {
    view.nodes().keySet().forEach(id -> refresh(view, id));
  }

  /** Updates the index from the swarm's state after these events. Only one thread may call it. */
  void update(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      if (event.recorded().event() instanceof NodeEvent) {
        refresh(view, new NodeId(event.id()));
      } else if (event.isArchivePlaceholder()) {
        Stream.concat(managers.keySet().stream(), view.nodes().keySet().stream())
            .forEach(id -> refresh(view, id));
      }
    }
  }

  private void refresh(SwarmView view, NodeId id) {
    ManagerStatus status = view.node(id).map(node -> node.value().managerStatus()).orElse(null);
    if (!Objects.equals(status, managers.get(id))) {
      Map<NodeId, ManagerStatus> next = new TreeMap<>(managers);
      next.compute(id, (key, before) -> status);
      managers = Collections.unmodifiableMap(next);
    }
  }

  Map<NodeId, ManagerStatus> all() {
    return managers;
  }
}
