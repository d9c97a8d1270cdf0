package io.skep.diagnosis.network;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Routes;
import io.skep.protocol.AgentQuestion.ReadRoutes;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Traces a connection hop by hop from a client container through an overlay network. */
final class ContainerTrace {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  private final KnownNetworks known; // the managers' network state
  private final AgentQuestions agents; // sends queries to nodes
  private final NetworkCheck check; // sends probe packets between nodes
  private final Trace trace; // collects the steps; pass returns true, and fail false
  private final TaskEndpoint client;
  private final String clientName;

  ContainerTrace(
      KnownNetworks known,
      AgentQuestions agents,
      NetworkCheck check,
      Trace trace,
      TaskEndpoint client) {
    this.known = known;
    this.agents = agents;
    this.check = check;
    this.trace = trace;
    this.client = client;
    this.clientName = KnownNetworks.shortName(client);
  }

  void toService(ServiceEndpoint service) {
    Optional<OverlayNetwork> common = sharedNetwork(service.name(), service.aliases().keySet());
    if (common.isEmpty()) {
      return;
    }
    OverlayNetwork network = common.get();
    String vip = service.virtualIps().getOrDefault(network.id(), "");
    List<TaskEndpoint> ready =
        known.readyTasks(service.id()).stream()
            .filter(task -> task.addresses().containsKey(network.id()))
            .toList();
    trace.pass(
        "",
        service.name()
            + (vip.isEmpty()
                ? " resolves to the addresses of its ready tasks"
                : " resolves to " + vip + ", its virtual IP"));
    if (ready.isEmpty()) {
      trace.fail("", known.explainNoReadyTask(service.id()));
      return;
    }
    traceRoutes(network, vip, ready);
  }

  void toContainer(TaskEndpoint target) {
    sharedNetwork(KnownNetworks.shortName(target), target.addresses().keySet())
        .ifPresent(network -> traceRoutes(network, "", List.of(target)));
  }

  /** Returns a network shared by client and target; else fails the trace and returns empty. */
  private Optional<OverlayNetwork> sharedNetwork(String target, Collection<String> targetNetworks) {
    Peer node = known.node(client.node()).orElseThrow();
    if (!checkNodeUp(node)) {
      return Optional.empty();
    }
    trace.pass(node.name(), clientName + " runs here");
    Set<String> both = new HashSet<>(client.addresses().keySet());
    both.retainAll(targetNetworks);
    known.view().shared().ingress().ifPresent(ingress -> both.remove(ingress.value()));
    Optional<OverlayNetwork> common = known.networks(both).stream().findFirst();
    common.ifPresentOrElse(
        network ->
            trace.pass("", clientName + " and " + target + " are in network " + network.name()),
        () ->
            trace.fail(
                "",
                "no network in common: %s is in %s, %s in %s"
                    .formatted(
                        clientName,
                        names(client.addresses().keySet()),
                        target,
                        names(targetNetworks))));
    return common;
  }

  private String names(Collection<String> networks) {
    String all =
        known.networks(networks).stream()
            .map(OverlayNetwork::name)
            .collect(Collectors.joining(", "));
    return all.isEmpty() ? "none" : all;
  }

  private boolean checkNodeUp(Peer node) {
    if (!node.down()) {
      return true;
    }
    Node entry = known.view().node(new NodeId(node.id())).map(Versioned::value).orElseThrow();
    return trace.fail(node.name(), NodeFaults.missingRequirement(entry).orElse("the node is down"));
  }

  /** Queries all nodes on the path in parallel, and then checks their routes in order. */
  private void traceRoutes(OverlayNetwork network, String vip, List<TaskEndpoint> targets) {
    Peer node = known.node(client.node()).orElseThrow();
    String clientAddress = address(client, network);
    List<String> addresses = targets.stream().map(each -> address(each, network)).toList();
    PendingRoutes clientRoutes =
        queryRoutes(node, new ReadRoutes(network.vxlan(), clientAddress, vip, addresses));
    Map<TaskEndpoint, PendingRoutes> targetRoutes = new LinkedHashMap<>();
    Set<String> otherNodes = new TreeSet<>();
    for (TaskEndpoint target : targets) {
      Peer targetNode = known.node(target.node()).orElseThrow();
      String address = address(target, network);
      targetRoutes.put(
          target,
          queryRoutes(
              targetNode, new ReadRoutes(network.vxlan(), address, "", List.of(clientAddress))));
      if (!targetNode.equals(node)) {
        otherNodes.add(targetNode.name());
      }
    }
    // Send real probes too, because the routes do not show what firewalls drop.
    TraceProbes probes = TraceProbes.start(check, node, otherNodes);
    Routes routes = awaitRoutes(clientRoutes).orElse(null);
    if (routes != null
        && checkVirtualIp(node, routes, vip, addresses)
        && targetRoutes.entrySet().stream()
            .allMatch(each -> checkRoute(node, routes, network, each.getKey(), each.getValue()))) {
      probes.addTo(trace);
    }
  }

  private static String address(TaskEndpoint container, OverlayNetwork network) {
    return container.addresses().getOrDefault(network.id(), "");
  }

  private record PendingRoutes(
      Peer node, ReadRoutes question, CompletableFuture<Optional<AgentAnswer>> future) {}

  private PendingRoutes queryRoutes(Peer node, ReadRoutes question) {
    return new PendingRoutes(
        node,
        question,
        agents.ask(new NodeId(node.id()), question, QUERY_TIMEOUT).toCompletableFuture());
  }

  /** Waits for a node's routes; on failure, adds a failed step and returns empty. */
  private Optional<Routes> awaitRoutes(PendingRoutes pending) {
    String node = pending.node().name();
    AgentAnswer answer =
        pending.future().join().orElse(new AgentAnswer.Unable("its daemon does not answer"));
    if (!(answer instanceof Routes routes)) {
      String reason = answer instanceof AgentAnswer.Unable unable ? unable.reason() : "no routes";
      trace.fail(node, "the kernel's settings cannot be read: " + reason);
      return Optional.empty();
    }
    if (!routes.runs()) { // no running container has the address
      trace.fail(node, "no running container has " + pending.question().container());
      return Optional.empty();
    }
    return Optional.of(routes);
  }

  /** Checks that the kernel maps the virtual IP to exactly the ready tasks' addresses. */
  private boolean checkVirtualIp(Peer node, Routes routes, String vip, List<String> addresses) {
    if (vip.isEmpty()) {
      return true;
    }
    String actual = String.join(" or ", routes.backends());
    if (Set.copyOf(routes.backends()).equals(Set.copyOf(addresses))) {
      return trace.pass(node.name(), "in the container, " + vip + " becomes " + actual);
    }
    return trace.fail(
        node.name(),
        "in the container, %s becomes %s (expected: %s); see the log of this node's daemon"
            .formatted(vip, actual.isEmpty() ? "nothing" : actual, String.join(" or ", addresses)));
  }

  private boolean checkRoute(
      Peer node,
      Routes routes,
      OverlayNetwork network,
      TaskEndpoint target,
      PendingRoutes targetRoutes) {
    String address = address(target, network);
    String targetName = KnownNetworks.shortName(target) + " (" + address + ")";
    Peer targetNode = known.node(target.node()).orElseThrow();
    if (targetNode.equals(node)) {
      return awaitRoutes(targetRoutes).isPresent()
          && trace.pass(node.name(), targetName + " runs here too");
    }
    String nextHop = routes.nodes().getOrDefault(address, "no node"); // node by container
    String device = "vx" + network.vxlan();
    // Encrypted packets go to an address inside the tunnel, not to the node's address.
    boolean isExpectedHop =
        network.isEncrypted()
            ? routes.nodes().containsKey(address)
            : nextHop.equals(targetNode.address());
    if (!routes.connected() || !isExpectedHop) {
      return trace.fail(
          node.name(),
          routes.connected()
              ? "the kernel finds %s behind %s (expected: %s)"
                  .formatted(targetName, nextHop, targetNode.address())
              : "the device " + device + " to other nodes is missing or down");
    }
    trace.pass(node.name(), targetName + " is behind " + nextHop + ", through " + device);
    if (!checkNodeUp(targetNode)) {
      return false;
    }
    Optional<Routes> returnRoutes = awaitRoutes(targetRoutes);
    if (returnRoutes.isEmpty()) {
      return false;
    }
    boolean hasReturnRoute =
        returnRoutes.get().connected()
            && returnRoutes.get().nodes().containsKey(address(client, network));
    return hasReturnRoute
        ? trace.pass(
            targetNode.name(), targetName + " runs here, and its answers find the way back")
        : trace.fail(targetNode.name(), "the kernel has no way back to " + clientName);
  }
}
