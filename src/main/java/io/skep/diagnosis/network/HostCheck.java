package io.skep.diagnosis.network;

import io.skep.diagnosis.network.PathResults.Closed;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion.ReadHost;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.HostReport;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Queries all nodes in parallel for problems on their hosts that block swarm networks. */
final class HostCheck {
  /** Longer than a busy node needs to probe its firewalls. */
  private static final Duration LIMIT = Duration.ofSeconds(25);

  private HostCheck() {}

  /** Checks the hosts, and adds the results to the faults found between them; blocks. */
  static NetworkReport of(SwarmView view, PathCheck.Found found, AgentQuestions agents) {
    List<NetworkFault> known = found.faults();
    List<Closed> closed = found.closed();
    List<TaskWays.Broken> ways = new ArrayList<>(found.ways());
    NodeFaults nodes = new NodeFaults(view);
    List<NetworkFault> unchecked = new ArrayList<>();
    Map<Peer, CompletableFuture<Optional<AgentAnswer>>> asked = new LinkedHashMap<>();
    for (Peer node : nodes.able().stream().sorted(Comparator.comparing(Peer::name)).toList()) {
      NodeId id = new NodeId(node.id());
      Release release = view.node(id).map(it -> it.value().release()).orElse(Release.FIRST);
      if (!release.supports(Feature.HOST_CHECKS)) {
        unchecked.add(HostFindings.notUpgraded(nodes.name(id), release, "its host was"));
      } else if (known.stream().noneMatch(fault -> PathCheck.isUnchecked(fault, node))) {
        if (!release.supports(Feature.TASK_WAYS)) {
          unchecked.add(
              HostFindings.notUpgraded(nodes.name(id), release, "the ways to its tasks were"));
        }
        List<Sender> unheard =
            closed.stream().filter(way -> way.to().equals(node)).map(HostCheck::sender).toList();
        asked.put(
            node,
            agents.ask(id, new ReadHost(node.address(), unheard), LIMIT).toCompletableFuture());
      }
    }
    List<NetworkFault> faults = new ArrayList<>(known);
    List<NetworkFault> oldLayout = new ArrayList<>();
    Map<NetworkFault, NetworkFault> exact = new HashMap<>();
    asked.forEach(
        (node, later) -> {
          AgentAnswer answer = later.join().orElse(new AgentAnswer.Unable("it does not answer"));
          NodeId id = new NodeId(node.id());
          NetworkReport own = HostFindings.of(nodes.name(id), id, answer);
          faults.addAll(own.faults());
          unchecked.addAll(own.unchecked());
          oldLayout.addAll(own.oldLayout());
          if (answer instanceof HostReport report) {
            ways.removeIf(way -> explains(report, node, way));
            closed.stream()
                .filter(way -> way.to().equals(node))
                .forEach(way -> exact.put(way.fault(), withCommand(way, report)));
          }
        });
    faults.replaceAll(fault -> exact.getOrDefault(fault, fault));
    ways.forEach(way -> faults.add(way.fault()));
    return new NetworkReport(view.nodes().size(), faults, unchecked, oldLayout);
  }

  /**
   * Whether a host's report explains a broken path to a task: by a network problem, a blocking
   * rule, or a port that is deliberately open to some clients only.
   */
  private static boolean explains(HostReport report, Peer node, TaskWays.Broken way) {
    return (way.from().equals(node) || way.to().equals(node))
        && (!report.problem().isEmpty()
            || !report.blocked().isEmpty()
            || report.restricted().contains(way.port()));
  }

  private static Sender sender(Closed way) {
    return new Sender(way.from().address(), way.port());
  }

  /** Returns a closed port's fault, with a command if the host's own firewall closes it. */
  static NetworkFault withCommand(Closed way, HostReport report) {
    NetworkFault fault = way.fault();
    return report.closed().stream()
        .filter(port -> port.sender().equals(sender(way)))
        .findFirst()
        .map(
            port ->
                new NetworkFault(
                    fault.from(),
                    fault.to(),
                    fault.problem(),
                    HostFindings.on(fault.to(), port.command())))
        .orElse(fault);
  }
}
