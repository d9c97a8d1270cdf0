package io.skep.orchestrator.deploy.draft;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.inventory.FoundContainer;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.NodeDescription;
import io.skep.orchestrator.Eligibility;
import io.skep.state.SwarmView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The nodes of a swarm, with the volumes, paths, containers and ports that they have reported. */
record NodeFacts(SwarmView view, Inventories inventories) {
  private static final int MAX_LISTED = 8;

  record NodeContainer(NodeId node, FoundContainer container) {}

  List<NodeContainer> containers() {
    return inventories.byNode().entrySet().stream()
        .flatMap(
            each ->
                each.getValue().containers().stream()
                    .map(it -> new NodeContainer(each.getKey(), it)))
        .filter(each -> view.node(each.node()).isPresent())
        .toList();
  }

  /** Returns the nodes that the service's constraints allow, whatever their state. */
  Set<NodeId> eligible(ServiceSpec spec) {
    return view.nodes().entrySet().stream()
        .filter(
            node ->
                Eligibility.meetsConstraints(
                    node.getKey(),
                    node.getValue().value(),
                    DeclaredSpec.taskTemplate(spec).placement()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns those of the nodes that did not respond, ignoring drained ones. */
  List<NodeId> unresponsive(Collection<NodeId> nodes) {
    return nodes.stream()
        .filter(id -> inventories.unresponsive().containsKey(id) && !node(id).isDrained())
        .toList();
  }

  String noResponseMessage(List<NodeId> nodes) {
    return "%s could not be asked (%s)"
        .formatted(names(nodes), inventories.unresponsive().get(nodes.getFirst()));
  }

  Node node(NodeId id) {
    return view.node(id).orElseThrow().value();
  }

  String name(NodeId id) {
    return view.node(id)
        .map(node -> node.value().description())
        .map(NodeDescription::hostname)
        .orElse(id.value());
  }

  /** Returns how to name the node in a label: by hostname, or by ID if that is ambiguous. */
  String labelValue(NodeId id) {
    return name(id).matches("[\\w.-]+") && named(name(id)).size() == 1 ? name(id) : id.value();
  }

  /** Returns the nodes with this hostname or ID. */
  Set<NodeId> named(String host) {
    return view.nodes().keySet().stream()
        .filter(id -> id.value().equals(host) || name(id).equals(host))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  String names(Collection<NodeId> nodes) {
    return joinFirstFew(nodes.stream().map(this::name).sorted().toList());
  }

  static String joinFirstFew(List<String> items) {
    return items.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
        + (items.size() > MAX_LISTED ? " and " + (items.size() - MAX_LISTED) + " more" : "");
  }
}
