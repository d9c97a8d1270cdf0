package io.skep.migration;

import io.skep.model.spec.DataHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Migration warnings and refusals for slots whose data may not be on the planned host. */
record DataDoubts(List<String> warnings, List<String> refusals) {
  /** Checks the services that the steps create. */
  static DataDoubts of(Inventory source, ImportScope.WholeSwarm scope, List<ImportStep> steps) {
    DataDoubts doubts = new DataDoubts(new ArrayList<>(), new ArrayList<>());
    ServiceImport services = new ImportPlan(source, source, Set.of(), scope).services();
    for (ImportStep step : steps) {
      Inventory.Service service = source.services().get(step.name());
      if (service != null && step.work() instanceof ImportStep.CreateService) {
        doubts.add(step.name(), services.slotHosts(service));
      }
    }
    return doubts;
  }

  private void add(String name, SlotHosts slots) {
    Inventory source = slots.source();
    slots.chosen().values().stream()
        .distinct()
        .filter(host -> source.nodes().stream().noneMatch(it -> it.hostname().equals(host)))
        .forEach(
            host ->
                refusals.add(
                    "service %s: label %s: %s (expected: a host of the swarm)"
                        .formatted(name, DataHosts.LABEL, host)));
    slots
        .chosen()
        .forEach(
            (slot, host) ->
                slots.ranOn(slot).stream()
                    .limit(1)
                    .filter(last -> !last.equals(host))
                    .forEach(
                        last ->
                            warnings.add(
                                "service %s: slot %d leaves its data on %s, as the label %s names %s"
                                    .formatted(name, slot, last, DataHosts.LABEL, host))));
    slots
        .scattered()
        .forEach(
            (slot, hosts) -> {
              boolean isLost = !hosts.stream().skip(1).allMatch(source::hasHost);
              (isLost ? refusals : warnings)
                  .add(
                      "service %s: slot %d has run on %s%s; %s the host with its data by the label %s=%d=HOST"
                          .formatted(
                              name,
                              slot,
                              String.join(", and before on ", hosts),
                              isLost ? ", and left a host that is down" : "",
                              isLost ? "name" : "you can name",
                              DataHosts.LABEL,
                              slot));
            });
  }
}
