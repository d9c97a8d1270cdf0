package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ContainerStep;
import io.skep.model.NodeId;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.Inventory;
import io.skep.model.inventory.InventoryQuery;
import io.skep.state.LocalData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the planned undo (a draft) of a takeover, a deployment that replaced a Compose project:
 * the containers that the undo would restart, and their data, must still exist. A slot is one
 * replica of a service. A record tracks one local volume; its users are the slots that mount it.
 */
final class TakeOverUndoCheck {
  private TakeOverUndoCheck() {}

  /** Returns the query for the nodes' containers in the Compose projects to restart. */
  static InventoryQuery query(Draft undo) {
    List<String> projects = undo.changes().starts().stream().map(ContainerStep::project).toList();
    return new InventoryQuery(List.of(), List.of(), List.of(), projects, List.of());
  }

  /** Drops removed containers from the undo, with a warning, and refuses it if data are missing. */
  static Draft check(Draft undo, NodeFacts nodes) {
    List<String> warnings = new ArrayList<>();
    List<ContainerStep> starts = new ArrayList<>();
    for (ContainerStep step : undo.changes().starts()) {
      Inventory found = nodes.inventories().byNode().get(step.node());
      if (nodes.view().node(step.node()).isEmpty()
          || (found != null
              && found.containers().stream().noneMatch(it -> it.id().equals(step.id())))) {
        warnings.add(
            step.stepName() + ": removed since, so nothing takes the place of its service");
      } else {
        starts.add(step);
      }
    }
    warnings.addAll(undo.warnings());
    LocalData data = new LocalData(nodes.view());
    Stream<String> withoutData =
        starts.stream()
            .flatMap(
                step ->
                    missingDataReason(data, step, starts)
                        .map(why -> step.stepName() + " would start without its data: " + why)
                        .stream());
    return new Draft(
        undo.spec(),
        undo.changes().withContainers(undo.changes().stops(), starts),
        undo.view(),
        undo.comparedObjects(),
        warnings,
        Stream.concat(undo.problems().stream(), withoutData).toList());
  }

  /** Returns why a container's data are not on its node. Ignores slots added by later scaling. */
  private static Optional<String> missingDataReason(
      LocalData data, ContainerStep step, List<ContainerStep> all) {
    long containers = all.stream().filter(it -> it.service().equals(step.service())).count();
    for (VolumeRecord record : data.recordsOf(step.service())) {
      Optional<SlotUse> user =
          data.usersNeedingData(record).stream()
              .filter(it -> it.service().equals(step.service()) && it.slot() <= containers)
              .filter(it -> it.slot() != SlotUse.GLOBAL)
              .findFirst();
      if (user.isEmpty() || !record.state().mayHoldData()) {
        continue;
      }
      NodeId node = data.currentNode(record.host());
      String volume = "volume " + record.name() + " ";
      if (record.state().isLost()) {
        return Optional.of(
            volume
                + record.state().describe(record.content().movedTo())
                + "; see skep why "
                + step.service());
      }
      if (data.view().shared().moves().pendingMoveOf(node, record.name()).isPresent()) {
        return Optional.of(volume + "is being moved; see skep data ls");
      }
      if (!node.equals(step.node())) {
        return Optional.of(
            volume
                + "is on %s; bring it back with: skep data move %s --to %s"
                    .formatted(record.host().hostname(), user.get().slotName(), step.host()));
      }
    }
    return Optional.empty();
  }
}
