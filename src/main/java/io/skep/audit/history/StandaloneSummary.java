package io.skep.audit.history;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;

/** Summarizes an event from its content alone, because its object's earlier events are archived. */
final class StandaloneSummary {
  private StandaloneSummary() {}

  static EventSummary of(String actor, SwarmView view, LoggedEvent logged) {
    DisplayNames names = new DisplayNames(view);
    String subject =
        switch (logged.kind()) {
          case NODE -> "node " + names.node(new NodeId(logged.id()));
          case SERVICE -> "service " + names.service(new ServiceId(logged.id()));
          default -> EventSummary.subjectOf(view, view, logged); // the state before and after
        };
    String action = EventSummary.actionOf(logged);
    return switch (logged.recorded().event()) {
      case NodeEvent.NodeStatusChanged it ->
          new EventSummary(actor, subject, "", it.status().state());
      case NodeEvent.NodeUpdated it ->
          new EventSummary(actor, subject, action, "availability " + it.spec().availability());
      case ServiceEvent.UpdateStatusChanged it ->
          new EventSummary(actor, subject, "", "update " + it.status().state());
      case ServiceEvent.ServiceUpdated _, ServiceEvent.ServiceRolledBack _ ->
          new EventSummary(actor, subject, action, "the archive has the differences");
      default -> new EventSummary(actor, subject, "", action);
    };
  }
}
