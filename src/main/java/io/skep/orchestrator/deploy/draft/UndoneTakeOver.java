package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ContainerStep;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import java.util.ArrayList;
import java.util.List;

/** Checks that the containers which an undo would start again are still there. */
final class UndoneTakeOver {
  private UndoneTakeOver() {}

  static InventoryQuery query(Draft undo) {
    List<String> projects = undo.changes().starts().stream().map(ContainerStep::project).toList();
    return new InventoryQuery(List.of(), List.of(), List.of(), projects, List.of());
  }

  /** Returns the undo without the containers that were removed, and with a warning for each. */
  static Draft completed(Draft undo, NodeFacts nodes) {
    List<String> warnings = new ArrayList<>();
    List<ContainerStep> starts = new ArrayList<>();
    for (ContainerStep step : undo.changes().starts()) {
      Inventory found = nodes.answers().found().get(step.node());
      if (nodes.view().node(step.node()).isEmpty()
          || (found != null
              && found.containers().stream().noneMatch(it -> it.id().equals(step.id())))) {
        warnings.add(step.words() + ": removed since, so nothing takes the place of its service");
      } else {
        starts.add(step);
      }
    }
    warnings.addAll(undo.warnings());
    return new Draft(
        undo.spec(),
        undo.changes().withContainers(undo.changes().stops(), starts),
        undo.view(),
        undo.compared(),
        warnings,
        undo.problems());
  }
}
