package io.skep.agent.network;

import io.skep.agent.engine.PacketSizes;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AgentAnswer.Path;
import io.skep.protocol.AgentQuestion.OpenPaths;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The packet loss that the leader's periodic probes last found on the paths from this node.
 *
 * @param found the node conditions that describe the loss and its remedy
 * @param silent the IDs of the nodes that answered no probe
 * @param at the time of the probes, by {@link System#nanoTime}
 */
record LostPackets(List<NodeCondition> found, Set<String> silent, long at) {
  static final LostPackets NONE = new LostPackets(List.of(), Set.of(), 0);

  /** Longer than the interval at which the leader repeats the probes. */
  private static final Duration VALID = Duration.ofMinutes(3);

  private static final int MOST_NAMED = 10;

  /** Adds new results. A node is blocked only if it fails twice, as it may just have stalled. */
  LostPackets next(
      OpenPaths probes, Map<String, Path> paths, Collection<OverlayNetwork> networks, long nanos) {
    Set<String> unanswered = new HashSet<>();
    List<Peer> blocked = new ArrayList<>();
    List<Peer> narrow = new ArrayList<>();
    int smallest = probes.mtu();
    for (Peer node : probes.nodes()) {
      Path path = paths.get(node.id());
      if (path != null && !path.answered()) {
        unanswered.add(node.id());
        if (isValid(nanos) && silent.contains(node.id())) {
          blocked.add(node);
        }
      } else if (path != null && path.largest() > 0 && path.largest() < probes.mtu()) {
        narrow.add(node);
        smallest = Math.min(smallest, path.largest());
      }
    }
    List<NodeCondition> losses = new ArrayList<>();
    if (!blocked.isEmpty()) {
      losses.add(
          NodeCondition.Type.OVERLAY_BLOCKED.because(
              "No answer comes from %s on UDP port %d, so connections to containers there hang. Run \"skep net check\" on a manager."
                  .formatted(names(blocked), probes.port())));
    }
    if (!narrow.isEmpty()) {
      PacketSizes sizes = PacketSizes.of(probes.nodes());
      int largest = smallest + sizes.overhead();
      losses.add(
          NodeCondition.Type.LARGE_PACKETS_LOST.because(
              "Packets of more than %d bytes are lost on the way to %s, so large transfers hang: %s."
                  .formatted(largest, names(narrow), sizes.remedy(networks, largest))));
    }
    return new LostPackets(List.copyOf(losses), unanswered, nanos);
  }

  List<NodeCondition> conditions(long nanos) {
    return isValid(nanos) ? found : List.of();
  }

  private boolean isValid(long nanos) {
    return nanos - at <= VALID.toNanos();
  }

  private static String names(List<Peer> nodes) {
    return nodes.stream()
        .map(Peer::name)
        .sorted()
        .limit(MOST_NAMED)
        .collect(Collectors.joining(", "));
  }
}
