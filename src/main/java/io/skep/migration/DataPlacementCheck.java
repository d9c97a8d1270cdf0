package io.skep.migration;

import io.skep.model.spec.DataHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Warnings and refusals, in a migration from Docker Swarm, for slots (replicas) whose data may not
 * be on the planned host. A service label can name each slot's host; past hosts are newest first.
 */
record DataPlacementCheck(List<String> warnings, List<String> refusals) {
  /** Checks the services that the steps create. */
  static DataPlacementCheck of(
      Inventory source, ImportScope.WholeSwarm scope, List<ImportStep> steps) {
    DataPlacementCheck check = new DataPlacementCheck(new ArrayList<>(), new ArrayList<>());
    // Only the source swarm matters here, so it also stands in for the target.
    ServiceImport services = new ImportPlan(source, source, Set.of(), scope).services();
    for (ImportStep step : steps) {
      Inventory.Service service = source.services().get(step.name());
      if (service != null && step.work() instanceof ImportStep.CreateService) {
        check.add(step.name(), services.replicaDataHosts(service));
      }
    }
    return check;
  }

  private void add(String name, SlotHosts slots) {
    Inventory source = slots.sourceSwarm();
    slots.labelledHosts().values().stream()
        .distinct()
        .filter(host -> source.nodes().stream().noneMatch(it -> it.hostname().equals(host)))
        .forEach(
            host ->
                refusals.add(
                    "service %s: label %s: %s (expected: a host of the swarm)"
                        .formatted(name, DataHosts.LABEL, host)));
    slots
        .labelledHosts()
        .forEach(
            (slot, host) ->
                slots.pastHosts(slot).stream()
                    .limit(1)
                    .filter(last -> !last.equals(host))
                    .forEach(
                        last ->
                            warnings.add(
                                "service %s: slot %d leaves its data on %s, as the label %s names %s"
                                    .formatted(name, slot, last, DataHosts.LABEL, host))));
    slots
        .multiHostSlots()
        .forEach(
            (slot, hosts) -> {
              boolean hasDownHost = !hosts.stream().skip(1).allMatch(source::isHostUp);
              (hasDownHost ? refusals : warnings)
                  .add(
                      "service %s: slot %d has run on %s%s; %s the host with its data by the label %s=%d=HOST"
                          .formatted(
                              name,
                              slot,
                              String.join(", and before on ", hosts),
                              hasDownHost ? ", and left a host that is down" : "",
                              hasDownHost ? "name" : "you can name",
                              DataHosts.LABEL,
                              slot));
            });
  }
}
