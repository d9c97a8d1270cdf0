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

/** Finds services whose publish address labels close a routing mesh port to all clients. */
final class PublishFaults {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private PublishFaults() {}

  /** Queries the nodes' addresses; blocks. A node that does not answer is assumed to match. */
  static List<NetworkFault> of(
      List<ServiceEndpoint> services, List<Peer> nodes, AgentQuestions agents) {
    Map<PublishScope, Set<String>> names = new LinkedHashMap<>();
    Map<PublishScope, List<CompletableFuture<Optional<AgentAnswer>>>> asked = new HashMap<>();
    for (ServiceEndpoint service : services) {
      PublishLabels labels = PublishLabels.of(service.publishing());
      for (PortConfig port : service.ports()) {
        PublishScope scope = labels.scope(port);
        if (!scope.equals(PublishScope.ANY)) {
          names.computeIfAbsent(scope, key -> new TreeSet<>()).add(service.name());
          asked.computeIfAbsent(scope, key -> ask(nodes, port, scope, agents));
        }
      }
    }
    return names.entrySet().stream()
        .filter(each -> isNowhere(each.getKey(), asked.getOrDefault(each.getKey(), List.of())))
        .map(each -> fault(each.getKey(), List.copyOf(each.getValue())))
        .toList();
  }

  private static List<CompletableFuture<Optional<AgentAnswer>>> ask(
      List<Peer> nodes, PortConfig port, PublishScope scope, AgentQuestions agents) {
    ReadPort question = new ReadPort("tcp", port.publishedPort(), scope.blocks());
    return nodes.stream()
        .map(node -> agents.ask(new NodeId(node.id()), question, LIMIT).toCompletableFuture())
        .toList();
  }

  private static boolean isNowhere(
      PublishScope scope, List<CompletableFuture<Optional<AgentAnswer>>> answers) {
    return scope.equals(PublishScope.NONE)
        || (!answers.isEmpty()
            && answers.stream()
                .map(answer -> answer.join().orElse(null))
                .allMatch(
                    answer -> answer instanceof PortRoutes routes && routes.withoutAddress()));
  }

  private static NetworkFault fault(PublishScope scope, List<String> services) {
    String why =
        scope.equals(PublishScope.NONE)
            ? "its label is faulty"
            : "no node has an address within " + scope;
    return HostFindings.finding(
        "-",
        HostFindings.some(services) + ": a published port is closed, as " + why,
        "correct the service's label " + PublishLabels.ADDRESS);
  }
}
