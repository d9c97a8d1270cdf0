package io.skep.orchestrator.deploy.draft;

import io.skep.compose.DeployedStack;
import io.skep.compose.SwarmFacts;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.stack.StackSpec;
import io.skep.state.Deployments;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the facts about a swarm that decide how the Compose files of a stack are converted. */
public final class DeployedStacks {
  private DeployedStacks() {}

  /**
   * Returns the stack's deployed services, and the facts about the swarm around them. {@code
   * origin} is the ID of the client's node, on which Compose would run the files; may be empty.
   */
  public static DeployedStack in(SwarmView view, String stack, String origin) {
    Map<String, ServiceSpec> services = new HashMap<>();
    view.services().values().stream()
        .map(each -> each.value().spec())
        .filter(spec -> spec.label(StackSpec.NAMESPACE).filter(stack::equals).isPresent())
        .forEach(spec -> services.put(String.valueOf(spec.name()), spec));
    Deployments all = view.shared().deployments();
    // The second argument lists how earlier deployments read their files: as Compose or as a stack.
    return new DeployedStack(
        services,
        all
            .newestFirst(
                each ->
                    each.spec().stack().equals(stack)
                        && each.spec().hasFiles()
                        && each.state() != DeploymentState.ROLLED_BACK)
            .stream()
            .map(id -> Objects.requireNonNullElse(all.get(id).orElseThrow().spec().format(), ""))
            .toList(),
        new SwarmFacts(
            view::supports,
            view::hasAdopted,
            name -> Endpoints.findNetworkId(name, view.shared()) != null,
            rankedHosts(view, origin),
            hostByService(view, services.keySet()),
            portsOfOtherServices(view, services.keySet())));
  }

  private static Set<Long> portsOfOtherServices(SwarmView view, Set<String> services) {
    return view.services().values().stream()
        .map(each -> each.value().spec())
        .filter(spec -> !services.contains(spec.name()))
        .flatMap(spec -> Endpoints.ports(spec).stream())
        .map(PortConfig::publishedPort)
        .collect(Collectors.toSet());
  }

  /**
   * Ranks the hosts for services that must stay on one node: available nodes first, then the
   * origin, then the oldest. The order is deterministic, so that all managers agree.
   */
  private static List<String> rankedHosts(SwarmView view, String origin) {
    Versioned<Node> originNode = origin.isEmpty() ? null : view.nodes().get(new NodeId(origin));
    return view.nodes().values().stream()
        .sorted(
            Comparator.comparing(
                    (Versioned<Node> node) -> !node.value().isReady() || !node.value().isActive())
                .thenComparing(node -> !node.equals(originNode))
                .thenComparingLong(Versioned::createdIndex))
        .flatMap(node -> hostname(node.value()))
        .toList();
  }

  private static Map<String, String> hostByService(SwarmView view, Set<String> services) {
    Map<String, String> hosts = new HashMap<>();
    for (String name : services) {
      view.serviceNamed(name).stream()
          .flatMap(id -> view.tasksOf(id).stream())
          .flatMap(id -> view.task(id).stream())
          .filter(task -> task.value().isRunnable())
          .flatMap(task -> Stream.ofNullable(task.value().nodeId()))
          .flatMap(id -> view.node(id).stream())
          .flatMap(node -> hostname(node.value()))
          .min(String::compareTo)
          .ifPresent(host -> hosts.put(name, host));
    }
    return hosts;
  }

  private static Stream<String> hostname(Node node) {
    return Optional.ofNullable(node.description()).map(NodeDescription::hostname).stream();
  }
}
