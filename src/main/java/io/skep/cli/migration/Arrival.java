package io.skep.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.cli.client.ApiClient;
import io.skep.migration.ImportPlan;
import io.skep.migration.Inventory;
import io.skep.model.spec.DataHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports which hosts and services of the migrated Docker Swarm are not in Skep yet. The methods
 * named {@code pending...} return a phrase that follows "Waiting for", or an empty list when done.
 */
record Arrival(Inventory old, ApiClient skep) {

  List<String> absent(List<Inventory.Node> nodes) {
    Inventory now = old.withNodes(SwarmReader.nodes(skep));
    List<String> names =
        nodes.stream().map(Inventory.Node::hostname).filter(name -> !now.hasHost(name)).toList();
    return names.isEmpty() ? names : List.of(String.join(", ", names) + " to join");
  }

  /** Returns the hosts that hold data of a service and have not joined Skep yet. */
  List<String> absentWithData() {
    Inventory now = SwarmReader.target(skep, old);
    return now.services().values().stream()
        .flatMap(service -> DataHosts.of(service.spec()).values().stream())
        .distinct()
        .filter(name -> isNode(old, name) && !isNode(now, name))
        .toList();
  }

  private static boolean isNode(Inventory swarm, String hostname) {
    return swarm.nodes().stream().anyMatch(node -> node.hostname().equals(hostname));
  }

  List<String> unplaced() {
    List<String> names =
        SwarmReader.target(skep, old).services().entrySet().stream()
            .filter(each -> each.getValue().lacksHost())
            .map(Map.Entry::getKey)
            .toList();
    return names.isEmpty()
        ? names
        : List.of("the host with the data of " + String.join(", ", names));
  }

  /** Whether a node is paused, as it is from its join until it gets its old labels. */
  boolean hasPausedNode() {
    return SwarmReader.nodes(skep).stream()
        .anyMatch(node -> node.availability().equals(ImportPlan.JOINING));
  }

  /** Services that run fewer tasks than before, not counting tasks on the excluded hosts. */
  List<String> starting(Set<String> later) {
    List<String> names = new ArrayList<>();
    for (JsonNode service : skep.get("/services?status=true")) {
      String name = service.at("/Spec/Name").asText();
      Inventory.Service before = old.services().get(name);
      long wanted = service.at("/ServiceStatus/DesiredTasks").asLong();
      if (before != null
          && service.at("/ServiceStatus/RunningTasks").asLong()
              < Math.min(
                  before.spec().isGlobal() ? Math.max(1, wanted) : wanted,
                  old.steadyTasks(before, later))) {
        names.add(name);
      }
    }
    return names.isEmpty()
        ? names
        : List.of(String.join(", ", names.stream().sorted().toList()) + " to run");
  }
}
