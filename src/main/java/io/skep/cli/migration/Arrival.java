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

/** Tells what of the old swarm does not run in Skep yet. */
record Arrival(Inventory old, ApiClient skep) {

  /** Names those of the nodes whose hosts have not joined. */
  List<String> absent(List<Inventory.Node> nodes) {
    Inventory now = old.withNodes(SwarmReader.nodes(skep));
    List<String> names =
        nodes.stream().map(Inventory.Node::hostname).filter(name -> !now.hasHost(name)).toList();
    return names.isEmpty() ? names : List.of(String.join(", ", names) + " to join");
  }

  /** Returns the hosts of the old swarm that a slot waits for, and that have not joined. */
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

  /** Names the services with a slot whose host is not known. */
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

  /** Whether a node may still wait for its labels. */
  boolean hasPausedNode() {
    return SwarmReader.nodes(skep).stream()
        .anyMatch(node -> node.availability().equals(ImportPlan.JOINING));
  }

  /**
   * Names the services with fewer running tasks than they had.
   *
   * @param later the hosts whose tasks do not count
   */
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
