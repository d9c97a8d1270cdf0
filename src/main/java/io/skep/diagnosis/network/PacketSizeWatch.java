package io.skep.diagnosis.network;

import io.skep.dispatcher.NetworkFeed;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.protocol.AgentQuestion.OpenPaths.Scope;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Has the nodes probe in the background whether full-sized packets pass between them: every minute,
 * and soon after the node count or the MTU has changed or a first loss was found. Each node reports
 * its own losses as a node condition. Not thread-safe.
 */
public final class PacketSizeWatch implements Runnable {
  /** The leader calls {@link #run} every ten seconds. */
  private static final int RUNS_PER_CHECK = 6;

  /** In a larger swarm, a check samples this many nodes, first those that lost packets. */
  private static final int MAX_NODES = 32;

  private final LiveView live; // supplies the current state of the swarm
  private final AgentQuestions agents;
  private List<Integer> lastTriggers = List.of();
  private List<String> suspects = List.of(); // names of nodes that lost packets
  private int runsSinceCheck;

  public PacketSizeWatch(LiveView live, AgentQuestions agents) {
    this.live = live;
    this.agents = agents;
  }

  /** Runs a check if one is due; blocks. */
  @Override
  public void run() {
    SwarmView view = live.current();
    boolean enabled = view.nodes().size() > 1 && view.supports(Feature.NODE_CONDITIONS);
    // Scope.SIZES is the check of packet sizes.
    List<OverlayNetwork> networks = enabled ? PathCheck.networks(view, Scope.SIZES) : List.of();
    if (networks.isEmpty()) {
      return;
    }
    List<Peer> nodes = new ArrayList<>(new NodeFaults(view).probeableNodes());
    nodes.removeIf(Peer::silent); // not responding, though not yet marked as down
    List<Integer> triggers =
        // A change in any of these starts a check early.
        List.of(nodes.size(), PathCheck.mtu(networks, nodes), Math.min(1, suspects.size()));
    if (++runsSinceCheck < RUNS_PER_CHECK && triggers.equals(lastTriggers)) {
      return;
    }
    runsSinceCheck = 0;
    lastTriggers = triggers;
    Collections.shuffle(nodes);
    nodes.sort(Comparator.comparing(node -> !suspects.contains(node.name())));
    suspects =
        nodes.stream()
            .limit(MAX_NODES)
            // Probes IPv4 and IPv6 nodes separately.
            .collect(Collectors.groupingBy(node -> node.address().contains(":")))
            .values()
            .stream()
            .flatMap(group -> losses(view, group))
            .flatMap(fault -> Stream.of(fault.from(), fault.to()))
            .distinct()
            .limit(MAX_NODES / 2)
            .toList();
  }

  private Stream<NetworkFault> losses(SwarmView view, List<Peer> nodes) {
    Set<NodeId> all = nodes.stream().map(node -> new NodeId(node.id())).collect(Collectors.toSet());
    PathCheck.Findings found = PathCheck.of(view, nodes, all, Scope.SIZES, agents);
    return Stream.concat(
        found.faults().stream().filter(PathResults::isPacketSizeFault),
        found.closedPorts().stream()
            .filter(path -> path.port() == NetworkFeed.overlayPort(view))
            .map(PathResults.BlockedPort::fault));
  }
}
