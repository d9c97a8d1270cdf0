package io.skep.dispatcher;

import io.skep.entity.network.NetworkEvent.NetworkCreated;
import io.skep.entity.node.NodeEvent.NodeDescribed;
import io.skep.entity.node.NodeEvent.NodeJoined;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.state.LoggedEvent;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a warning when events make a network's subnet overlap a host route that a node reports. */
final class OverlapWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(OverlapWarnings.class);

  private OverlapWarnings() {}

  static void log(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    warnings(before, after, events).forEach(LOG::warn);
  }

  /** Returns a warning for each new network, or node with new routes, that causes overlaps. */
  static List<String> warnings(SwarmView before, SwarmView after, List<LoggedEvent> events) {
    return events.stream()
        .map(event -> SubnetOverlap.summary(newOverlaps(before, after, event)))
        .filter(warning -> !warning.isEmpty())
        .distinct()
        .toList();
  }

  private static List<SubnetOverlap> newOverlaps(
      SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case NetworkCreated _ -> SubnetOverlap.of(after, new NetworkId(event.id()));
      case NodeJoined _, NodeDescribed _ -> {
        List<NodeId> node = List.of(new NodeId(event.id()));
        Set<SubnetOverlap> known = new HashSet<>(SubnetOverlap.onNodes(before, node));
        yield SubnetOverlap.onNodes(after, node).stream()
            .filter(it -> !known.contains(it))
            .toList();
      }
      default -> List.of();
    };
  }
}
