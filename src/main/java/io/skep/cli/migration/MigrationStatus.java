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
 * Reports which hosts and services of the migrated Docker Swarm ({@code source}) are not yet in
 * Skep (the target). The methods named {@code pending...} return a phrase that follows "Waiting
 * for", or an empty list when done.
 */
record MigrationStatus(Inventory source, ApiClient skep) {

  List<String> pendingJoins(List<Inventory.Node> nodes) {
    Inventory target = source.withNodes(SwarmReader.nodes(skep));
    List<String> names =
        nodes.stream()
            .map(Inventory.Node::hostname)
            .filter(name -> !target.isHostUp(name))
            .toList();
    return names.isEmpty() ? names : List.of(String.join(", ", names) + " to join");
  }

  /** Returns the hosts that hold data of a service and have not joined Skep yet. */
  List<String> missingDataHosts() {
    Inventory target = SwarmReader.importTarget(skep, source);
    return target.services().values().stream()
        .flatMap(service -> DataHosts.of(service.spec()).values().stream())
        .distinct()
        .filter(name -> hasNode(source, name) && !hasNode(target, name))
        .toList();
  }

  private static boolean hasNode(Inventory swarm, String hostname) {
    return swarm.nodes().stream().anyMatch(node -> node.hostname().equals(hostname));
  }

  List<String> pendingDataHosts() {
    List<String> names =
        SwarmReader.importTarget(skep, source).services().entrySet().stream()
            .filter(each -> each.getValue().hasUnknownDataHost())
            .map(Map.Entry::getKey)
            .toList();
    return names.isEmpty()
        ? names
        : List.of("the host with the data of " + String.join(", ", names));
  }

  /** Whether a node is paused, as it is from joining Skep until its Swarm labels are restored. */
  boolean hasPausedNode() {
    return SwarmReader.nodes(skep).stream()
        .anyMatch(node -> node.availability().equals(ImportPlan.JOIN_AVAILABILITY));
  }

  /** Services that run fewer tasks than before, not counting tasks on the excluded hosts. */
  List<String> pendingServices(Set<String> excludedHosts) {
    List<String> names = new ArrayList<>();
    for (JsonNode service : skep.get("/services?status=true")) {
      String name = service.at("/Spec/Name").asText();
      Inventory.Service before = source.services().get(name);
      long desired = service.at("/ServiceStatus/DesiredTasks").asLong();
      if (before != null
          && service.at("/ServiceStatus/RunningTasks").asLong()
              < Math.min(
                  before.spec().isGlobal() ? Math.max(1, desired) : desired,
                  source.longRunningTasks(before, excludedHosts))) {
        names.add(name);
      }
    }
    return names.isEmpty()
        ? names
        : List.of(String.join(", ", names.stream().sorted().toList()) + " to run");
  }
}
