package io.skep.audit.history;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;

/** Summarizes an event from its content alone, because its object's earlier events are archived. */
final class DetachedSummary {
  private DetachedSummary() {}

  static EventSummary of(String by, SwarmView view, LoggedEvent logged) {
    DisplayNames names = new DisplayNames(view);
    String subject =
        switch (logged.kind()) {
          case NODE -> "node " + names.node(new NodeId(logged.id()));
          case SERVICE -> "service " + names.service(new ServiceId(logged.id()));
          default -> EventSummary.shared(view, view, logged);
        };
    String deed = EventSummary.deed(logged);
    return switch (logged.recorded().event()) {
      case NodeEvent.NodeStatusChanged it -> new EventSummary(by, subject, "", it.status().state());
      case NodeEvent.NodeUpdated it ->
          new EventSummary(by, subject, deed, "availability " + it.spec().availability());
      case ServiceEvent.UpdateStatusChanged it ->
          new EventSummary(by, subject, "", "update " + it.status().state());
      case ServiceEvent.ServiceUpdated _, ServiceEvent.ServiceRolledBack _ ->
          new EventSummary(by, subject, deed, "the archive has the differences");
      default -> new EventSummary(by, subject, "", deed);
    };
  }
}
