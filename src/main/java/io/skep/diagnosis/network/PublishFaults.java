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
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Finds services whose labels publish a routing mesh port on addresses that no node has. */
final class PublishFaults {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

  private PublishFaults() {}

  /** Queries the nodes' addresses; blocks. A node that does not answer is assumed to match. */
  static List<NetworkFault> of(
      List<ServiceEndpoint> services, List<Peer> nodes, AgentQuestions agents) {
    Map<PublishScope, Set<String>> names = new LinkedHashMap<>();
    Map<PublishScope, List<CompletableFuture<Optional<AgentAnswer>>>> pending = new HashMap<>();
    for (ServiceEndpoint service : services) {
      PublishLabels labels = PublishLabels.of(service.publishing()); // io.skep.publish.*
      for (PortConfig port : service.ports()) {
        PublishScope scope = labels.scope(port);
        if (!scope.equals(PublishScope.ANY)) {
          names.computeIfAbsent(scope, key -> new TreeSet<>()).add(service.name());
          pending.computeIfAbsent(scope, key -> queryNodes(nodes, port, scope, agents));
        }
      }
    }
    return names.entrySet().stream()
        .filter(
            each -> matchesNoNode(each.getKey(), pending.getOrDefault(each.getKey(), List.of())))
        .map(each -> fault(each.getKey(), List.copyOf(each.getValue())))
        .toList();
  }

  private static List<CompletableFuture<Optional<AgentAnswer>>> queryNodes(
      List<Peer> nodes, PortConfig port, PublishScope scope, AgentQuestions agents) {
    // Asks how a node forwards the port, and whether it has an address in the scope.
    ReadPort question = new ReadPort("tcp", port.publishedPort(), scope.cidrs());
    return nodes.stream()
        .map(
            node ->
                agents.ask(new NodeId(node.id()), question, QUERY_TIMEOUT).toCompletableFuture())
        .toList();
  }

  private static boolean matchesNoNode(
      PublishScope scope, List<CompletableFuture<Optional<AgentAnswer>>> answers) {
    return scope.equals(PublishScope.NONE)
        || (!answers.isEmpty()
            && answers.stream()
                .map(answer -> answer.join().orElse(null))
                .allMatch(
                    answer -> answer instanceof PortRoutes routes && routes.withoutAddress()));
  }

  private static NetworkFault fault(PublishScope scope, List<String> services) {
    String why = // NONE: the label is invalid
        scope.equals(PublishScope.NONE)
            ? "its label is faulty"
            : "no node has an address within " + scope;
    return HostFindings.finding( // "-": the fault is on no particular node
        "-",
        HostFindings.abbreviate(services) + ": a published port is closed, as " + why,
        "correct the service's label " + PublishLabels.ADDRESS);
  }
}
