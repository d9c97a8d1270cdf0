package io.skep.diagnosis.network;

import io.skep.model.NodeId;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.PortRoutes;
import io.skep.protocol.AgentQuestion.ReadPort;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Traces a connection from outside, through any node, to a service's published port. Each {@code
 * pass} or {@code fail} adds a step for a node ("" for none), and returns true or false.
 */
final class PortTrace {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  private final KnownNetworks networks;
  private final AgentQuestions agents;
  private final NetworkCheck networkCheck;
  private final Trace trace;

  PortTrace(KnownNetworks networks, AgentQuestions agents, NetworkCheck networkCheck, Trace trace) {
    this.networks = networks;
    this.agents = agents;
    this.networkCheck = networkCheck;
    this.trace = trace;
  }

  void run(ServiceEndpoint service, TraceEnd.OfPort port) {
    String published = port.number() + "/" + port.protocol();
    trace.pass("", service.name() + " publishes port " + published + " on all nodes");
    PublishScope scope =
        PublishLabels.of(service.publishing())
            .scope(new PortConfig(null, port.protocol(), 0, port.number(), null));
    if (scope.equals(PublishScope.NONE)) {
      trace.fail("", "the port is closed, as a label " + PublishLabels.ADDRESS + " is faulty");
      return;
    }
    if (!scope.equals(PublishScope.ANY)) {
      trace.pass(
          "",
          "only at their addresses within " + scope + ", by the label " + PublishLabels.ADDRESS);
    }
    List<TaskEndpoint> ready = networks.readyTasks(service.id());
    if (ready.isEmpty()) {
      trace.fail("", networks.explainNoReadyTask(service.id()));
      return;
    }
    trace.pass(
        "",
        "ready: "
            + ready.stream()
                .map(task -> KnownNetworks.shortName(task) + " on " + nodeName(task.node()))
                .collect(Collectors.joining(", ")));
    Peer node = networks.node(ready.getFirst().node()).orElseThrow();
    Set<String> others =
        networks.nodes().stream()
            .filter(each -> !each.down() && !each.equals(node))
            .map(Peer::name)
            .collect(Collectors.toCollection(TreeSet::new));
    // Sends test packets between that node and the others in the meantime.
    TraceProbes probes = TraceProbes.start(networkCheck, node, others);
    if (checkAllNodes(port, scope, ready)) {
      probes.addTo(trace);
    }
  }

  private String nodeName(String id) {
    return networks.node(id).map(Peer::name).orElse(id);
  }

  /** Checks that each node forwards the port to the nodes with ready tasks, by node number. */
  private boolean checkAllNodes(
      TraceEnd.OfPort port, PublishScope scope, List<TaskEndpoint> ready) {
    Set<Integer> expected =
        ready.stream()
            .flatMap(task -> networks.node(task.node()).stream())
            .map(Peer::number)
            .collect(Collectors.toSet());
    Map<Peer, CompletableFuture<Optional<AgentAnswer>>> pending = new LinkedHashMap<>();
    for (Peer node : networks.nodes()) {
      if (!node.down()) {
        ReadPort question =
            new ReadPort(
                port.protocol(),
                port.number(),
                scope.equals(PublishScope.ANY) ? List.of() : scope.cidrs());
        pending.put(
            node, agents.ask(new NodeId(node.id()), question, QUERY_TIMEOUT).toCompletableFuture());
      }
    }
    boolean allForward = true;
    boolean anyListens = false;
    for (Map.Entry<Peer, CompletableFuture<Optional<AgentAnswer>>> each : pending.entrySet()) {
      Optional<AgentAnswer> answer = each.getValue().join();
      if (answer.orElse(null) instanceof PortRoutes routes && routes.withoutAddress()) {
        trace.pass(each.getKey().name(), "takes no clients, as it has no such address");
      } else {
        anyListens = true;
        allForward &= checkNode(each.getKey(), answer, expected);
      }
    }
    return anyListens ? allForward : trace.fail("", "no node has an address within " + scope);
  }

  private boolean checkNode(Peer node, Optional<AgentAnswer> answer, Set<Integer> expected) {
    if (!(answer.orElse(null) instanceof PortRoutes routes)) {
      return trace.fail(node.name(), "its daemon does not say where the port leads");
    }
    Set<Integer> actual = new TreeSet<>(routes.nodes());
    if (!routes.here().isEmpty()) { // the tasks on that node itself
      actual.add(node.number());
    }
    if (actual.isEmpty()) {
      return trace.fail(
          node.name(),
          "the port is not taken here: another program has it, or the log of the daemon says why");
    }
    String names =
        networks.nodes().stream()
            .filter(each -> actual.contains(each.number()))
            .map(Peer::name)
            .collect(Collectors.joining(", "));
    return actual.equals(expected)
        ? trace.pass(node.name(), "the port leads to tasks on " + names)
        : trace.fail(node.name(), "the port leads to " + names + ", and not to all ready tasks");
  }
}
