package io.skep.diagnosis.network;

import io.skep.diagnosis.network.PathResults.BlockedPort;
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

/**
 * Queries all nodes in parallel for host problems, such as firewall rules, that block swarm
 * networks. Extends the findings of {@link PathCheck}, which probes paths to nodes and tasks.
 */
final class HostCheck {
  /** Longer than a busy node needs to probe its firewalls. */
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(25);

  private HostCheck() {}

  static NetworkReport of(SwarmView view, PathCheck.Findings pathFindings, AgentQuestions agents) {
    List<NetworkFault> pathFaults = pathFindings.faults();
    List<BlockedPort> closedPorts = pathFindings.closedPorts();
    List<TaskPaths.BrokenPath> brokenPaths = new ArrayList<>(pathFindings.brokenPaths());
    NodeFaults nodes = new NodeFaults(view);
    List<NetworkFault> unchecked = new ArrayList<>();
    Map<Peer, CompletableFuture<Optional<AgentAnswer>>> pending = new LinkedHashMap<>();
    for (Peer node :
        nodes.probeableNodes().stream().sorted(Comparator.comparing(Peer::name)).toList()) {
      NodeId id = new NodeId(node.id());
      Release release = view.node(id).map(it -> it.value().release()).orElse(Release.V0_1);
      if (!release.supports(Feature.HOST_CHECKS)) {
        unchecked.add(HostFindings.notUpgraded(nodes.nameOrId(id), release, "its host was"));
      } else if (pathFaults.stream().noneMatch(fault -> PathCheck.isUnchecked(fault, node))) {
        if (!release.supports(Feature.TASK_PATH_PROBES)) {
          unchecked.add(
              HostFindings.notUpgraded(nodes.nameOrId(id), release, "the ways to its tasks were"));
        }
        List<Sender> blockedSenders =
            closedPorts.stream()
                .filter(path -> path.to().equals(node))
                .map(HostCheck::sender)
                .toList();
        pending.put(
            node,
            agents
                .ask(id, new ReadHost(node.address(), blockedSenders), QUERY_TIMEOUT)
                .toCompletableFuture());
      }
    }
    List<NetworkFault> faults = new ArrayList<>(pathFaults);
    List<NetworkFault> hostGateways = new ArrayList<>(); // Overlays with a gateway on the host.
    Map<NetworkFault, NetworkFault> refined = new HashMap<>();
    pending.forEach(
        (node, future) -> {
          AgentAnswer answer = future.join().orElse(new AgentAnswer.Unable("it does not answer"));
          NodeId id = new NodeId(node.id());
          NetworkReport findings = HostFindings.of(nodes.nameOrId(id), id, answer);
          faults.addAll(findings.faults());
          unchecked.addAll(findings.unchecked());
          hostGateways.addAll(findings.hostGateways());
          if (answer instanceof HostReport report) {
            brokenPaths.removeIf(path -> explains(report, node, path));
            closedPorts.stream()
                .filter(path -> path.to().equals(node))
                .forEach(path -> refined.put(path.fault(), withFirewallCommand(path, report)));
          }
        });
    faults.replaceAll(fault -> refined.getOrDefault(fault, fault));
    brokenPaths.forEach(path -> faults.add(path.fault()));
    return new NetworkReport(view.nodes().size(), faults, unchecked, hostGateways);
  }

  /**
   * Whether a host's report explains a broken path to a task: by a network problem, a blocking
   * rule, or a port that is deliberately open to some clients only.
   */
  private static boolean explains(HostReport report, Peer node, TaskPaths.BrokenPath path) {
    return (path.from().equals(node) || path.to().equals(node))
        && (!report.problem().isEmpty()
            || !report.blocked().isEmpty()
            || report.restricted().contains(path.port()));
  }

  private static Sender sender(BlockedPort path) {
    return new Sender(path.from().address(), path.port());
  }

  /** Returns a closed port's fault, with a command if the host's own firewall closes it. */
  static NetworkFault withFirewallCommand(BlockedPort path, HostReport report) {
    NetworkFault fault = path.fault();
    return report.closed().stream()
        .filter(port -> port.sender().equals(sender(path)))
        .findFirst()
        .map(
            port ->
                new NetworkFault(
                    fault.from(),
                    fault.to(),
                    fault.problem(),
                    HostFindings.onNode(fault.to(), port.command())))
        .orElse(fault);
  }
}
