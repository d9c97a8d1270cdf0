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
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final KnownNetworks known;
  private final AgentQuestions agents;
  private final NetworkCheck check;
  private final Trace trace;
  private final TaskEndpoint client;
  private final String name;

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
    this.name = KnownNetworks.name(client);
  }

  /** Traces a connection to a service by its name. */
  void toService(ServiceEndpoint service) {
    Optional<OverlayNetwork> common = common(service.name(), service.aliases().keySet());
    if (common.isEmpty()) {
      return;
    }
    OverlayNetwork network = common.get();
    String vip = service.virtualIps().getOrDefault(network.id(), "");
    List<TaskEndpoint> ready =
        known.ready(service.id()).stream()
            .filter(task -> task.addresses().containsKey(network.id()))
            .toList();
    trace.passes(
        "",
        service.name()
            + (vip.isEmpty()
                ? " resolves to the addresses of its ready tasks"
                : " resolves to " + vip + ", its virtual IP"));
    if (ready.isEmpty()) {
      trace.stops("", known.whyNone(service.id()));
      return;
    }
    follow(network, vip, ready);
  }

  /** Traces a connection to a container by its address. */
  void toContainer(TaskEndpoint target) {
    common(KnownNetworks.name(target), target.addresses().keySet())
        .ifPresent(network -> follow(network, "", List.of(target)));
  }

  /** Returns a network shared by client and target; else fails the trace and returns empty. */
  private Optional<OverlayNetwork> common(String target, Collection<String> theirs) {
    Peer node = known.node(client.node()).orElseThrow();
    if (!isWell(node)) {
      return Optional.empty();
    }
    trace.passes(node.name(), name + " runs here");
    Set<String> both = new HashSet<>(client.addresses().keySet());
    both.retainAll(theirs);
    known.view().shared().ingress().ifPresent(ingress -> both.remove(ingress.value()));
    Optional<OverlayNetwork> common = known.networks(both).stream().findFirst();
    common.ifPresentOrElse(
        network -> trace.passes("", name + " and " + target + " are in network " + network.name()),
        () ->
            trace.stops(
                "",
                "no network in common: %s is in %s, %s in %s"
                    .formatted(name, names(client.addresses().keySet()), target, names(theirs))));
    return common;
  }

  private String names(Collection<String> networks) {
    String all =
        known.networks(networks).stream()
            .map(OverlayNetwork::name)
            .collect(Collectors.joining(", "));
    return all.isEmpty() ? "none" : all;
  }

  private boolean isWell(Peer node) {
    if (!node.down()) {
      return true;
    }
    Node there = known.view().node(new NodeId(node.id())).map(Versioned::value).orElseThrow();
    return trace.stops(node.name(), NodeFaults.missing(there).orElse("the node is down"));
  }

  /** Queries all nodes on the path in parallel, and then checks their routes in order. */
  private void follow(OverlayNetwork network, String vip, List<TaskEndpoint> targets) {
    Peer node = known.node(client.node()).orElseThrow();
    String own = address(client, network);
    List<String> addresses = targets.stream().map(each -> address(each, network)).toList();
    Answer start = ask(node, new ReadRoutes(network.vxlan(), own, vip, addresses));
    Map<TaskEndpoint, Answer> arrivals = new LinkedHashMap<>();
    Set<String> others = new TreeSet<>();
    for (TaskEndpoint target : targets) {
      Peer there = known.node(target.node()).orElseThrow();
      String address = address(target, network);
      arrivals.put(target, ask(there, new ReadRoutes(network.vxlan(), address, "", List.of(own))));
      if (!there.equals(node)) {
        others.add(there.name());
      }
    }
    // Send real probes too, because the routes do not show what firewalls drop.
    Ways ways = Ways.check(check, node, others);
    Routes routes = routes(start).orElse(null);
    if (routes != null
        && isReplaced(node, routes, vip, addresses)
        && arrivals.entrySet().stream()
            .allMatch(each -> reaches(node, routes, network, each.getKey(), each.getValue()))) {
      ways.tell(trace);
    }
  }

  private static String address(TaskEndpoint container, OverlayNetwork network) {
    return container.addresses().getOrDefault(network.id(), "");
  }

  private record Answer(
      Peer node, ReadRoutes question, CompletableFuture<Optional<AgentAnswer>> later) {}

  private Answer ask(Peer node, ReadRoutes question) {
    return new Answer(
        node, question, agents.ask(new NodeId(node.id()), question, LIMIT).toCompletableFuture());
  }

  /** Waits for a node's routes; on failure, adds a failed step and returns empty. */
  private Optional<Routes> routes(Answer asked) {
    String node = asked.node().name();
    AgentAnswer answer =
        asked.later().join().orElse(new AgentAnswer.Unable("its daemon does not answer"));
    if (!(answer instanceof Routes routes)) {
      String reason = answer instanceof AgentAnswer.Unable unable ? unable.reason() : "no routes";
      trace.stops(node, "the kernel's settings cannot be read: " + reason);
      return Optional.empty();
    }
    if (!routes.runs()) {
      trace.stops(node, "no running container has " + asked.question().container());
      return Optional.empty();
    }
    return Optional.of(routes);
  }

  /** Checks that the kernel maps the virtual IP to exactly the ready tasks' addresses. */
  private boolean isReplaced(Peer node, Routes routes, String vip, List<String> addresses) {
    if (vip.isEmpty()) {
      return true;
    }
    String now = String.join(" or ", routes.backends());
    if (Set.copyOf(routes.backends()).equals(Set.copyOf(addresses))) {
      return trace.passes(node.name(), "in the container, " + vip + " becomes " + now);
    }
    return trace.stops(
        node.name(),
        "in the container, %s becomes %s (expected: %s); see the log of this node's daemon"
            .formatted(vip, now.isEmpty() ? "nothing" : now, String.join(" or ", addresses)));
  }

  private boolean reaches(
      Peer node, Routes routes, OverlayNetwork network, TaskEndpoint target, Answer answer) {
    String address = address(target, network);
    String title = KnownNetworks.name(target) + " (" + address + ")";
    Peer there = known.node(target.node()).orElseThrow();
    if (there.equals(node)) {
      return routes(answer).isPresent() && trace.passes(node.name(), title + " runs here too");
    }
    String behind = routes.nodes().getOrDefault(address, "no node");
    String device = "vx" + network.vxlan();
    // Encrypted packets go to an address inside the tunnel, not to the node's address.
    boolean isRight =
        network.isEncrypted()
            ? routes.nodes().containsKey(address)
            : behind.equals(there.address());
    if (!routes.connected() || !isRight) {
      return trace.stops(
          node.name(),
          routes.connected()
              ? "the kernel finds %s behind %s (expected: %s)"
                  .formatted(title, behind, there.address())
              : "the device " + device + " to other nodes is missing or down");
    }
    trace.passes(node.name(), title + " is behind " + behind + ", through " + device);
    if (!isWell(there)) {
      return false;
    }
    Optional<Routes> arrival = routes(answer);
    if (arrival.isEmpty()) {
      return false;
    }
    boolean returns =
        arrival.get().connected() && arrival.get().nodes().containsKey(address(client, network));
    return returns
        ? trace.passes(there.name(), title + " runs here, and its answers find the way back")
        : trace.stops(there.name(), "the kernel has no way back to " + name);
  }
}
