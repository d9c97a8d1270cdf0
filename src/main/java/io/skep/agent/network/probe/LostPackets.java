package io.skep.agent.network.probe;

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
 * The packet loss that the leader's periodic probes last found on the paths from this node: the
 * node conditions that describe the loss and its remedy, the IDs of the silent nodes, which
 * answered no probe, and the time of the probes by {@link System#nanoTime}.
 */
record LostPackets(List<NodeCondition> found, Set<String> silent, long atNanos) {
  static final LostPackets NONE = new LostPackets(List.of(), Set.of(), 0);

  /** Longer than the interval at which the leader repeats the probes. */
  private static final Duration RESULT_LIFETIME = Duration.ofMinutes(3);

  private static final int MAX_NODES_IN_MESSAGE = 10;

  /** Adds new results. A node counts as blocked only if it fails twice, as it may have stalled. */
  LostPackets next(
      OpenPaths probes,
      Map<String, Path> paths,
      Collection<OverlayNetwork> networks,
      long nowNanos) {
    Set<String> unanswered = new HashSet<>();
    List<Peer> blocked = new ArrayList<>();
    List<Peer> lowMtu = new ArrayList<>();
    int minPathMtu = probes.mtu();
    for (Peer node : probes.nodes()) {
      Path path = paths.get(node.id());
      if (path != null && !path.answered()) {
        unanswered.add(node.id());
        if (isValid(nowNanos) && silent.contains(node.id())) {
          blocked.add(node);
        }
        // largest() is the size of the largest packet that arrived.
      } else if (path != null && path.largest() > 0 && path.largest() < probes.mtu()) {
        lowMtu.add(node);
        minPathMtu = Math.min(minPathMtu, path.largest());
      }
    }
    List<NodeCondition> conditions = new ArrayList<>();
    if (!blocked.isEmpty()) {
      conditions.add(
          NodeCondition.Type.OVERLAY_BLOCKED.withMessage(
              "No answer comes from %s on UDP port %d, so connections to containers there hang. Run \"skep net check\" on a manager."
                  .formatted(names(blocked), probes.port())));
    }
    if (!lowMtu.isEmpty()) {
      PacketSizes sizes = PacketSizes.of(probes.nodes());
      int maxPacketBytes = minPathMtu + sizes.vxlanOverhead();
      conditions.add(
          NodeCondition.Type.LARGE_PACKETS_LOST.withMessage(
              "Packets of more than %d bytes are lost on the way to %s, so large transfers hang: %s."
                  .formatted(
                      maxPacketBytes, names(lowMtu), sizes.remedy(networks, maxPacketBytes))));
    }
    return new LostPackets(List.copyOf(conditions), unanswered, nowNanos);
  }

  List<NodeCondition> conditions(long nowNanos) {
    return isValid(nowNanos) ? found : List.of();
  }

  private boolean isValid(long nowNanos) {
    return nowNanos - atNanos <= RESULT_LIFETIME.toNanos();
  }

  private static String names(List<Peer> nodes) {
    return nodes.stream()
        .map(Peer::name)
        .sorted()
        .limit(MAX_NODES_IN_MESSAGE)
        .collect(Collectors.joining(", "));
  }
}
