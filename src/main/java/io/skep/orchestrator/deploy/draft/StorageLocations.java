package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.inventory.Inventory;
import io.skep.model.spec.BackupLabels;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds which nodes have the volumes and host paths of a stack, and which services share them. A
 * step is a deployment's change to one service, and {@code checks.spec(step)} is the resulting
 * spec.
 */
record StorageLocations(NodeChecks checks, NodeFacts nodes) {
  /** Groups the Compose services that share storage and may all run on one node. */
  List<List<ServiceStep>> groups(List<ServiceStep> steps) {
    List<List<ServiceStep>> groups = new ArrayList<>();
    for (ServiceStep step : steps) {
      if (step.action() == ServiceStep.Action.REMOVE
          || checks.spec(step).isGlobal()
          || BackupLabels.isBackup(checks.spec(step)) // A backup job finds its data anyway.
          || VolumeChecks.mayStartWithoutData(checks.spec(step))) {
        continue;
      }
      List<ServiceStep> joined = new ArrayList<>(List.of(step));
      for (List<ServiceStep> other : List.copyOf(groups)) {
        if (checks.usesComposeFormat()
            && other.stream().anyMatch(each -> shareStorage(each, step))
            && !Collections.disjoint(eligibleNodes(other), eligibleNodes(joined))) {
          groups.remove(other);
          joined.addAll(0, other);
        }
      }
      groups.add(joined);
    }
    return groups;
  }

  private boolean shareStorage(ServiceStep one, ServiceStep other) {
    return localStorage(one)
        .anyMatch(
            a ->
                localStorage(other)
                    .anyMatch(
                        b ->
                            (a.writable() || b.writable())
                                && ((a.source() + "/").startsWith(b.source() + "/")
                                    || b.source().startsWith(a.source() + "/"))));
  }

  /** Returns the service's storage, except volumes that its nodes report to be on a file server. */
  Stream<Storage> localStorage(ServiceStep step) {
    return Storage.of(checks.spec(step)).stream()
        .filter(Storage::local)
        .filter(
            each ->
                nodesWith(each).isEmpty()
                    || !eligibleNodes(List.of(step)).stream()
                        .filter(nodes.inventories().byNode()::containsKey)
                        .allMatch(
                            id -> volume(id, each).filter(Inventory.Volume::remote).isPresent()));
  }

  private Optional<Inventory.Volume> volume(NodeId node, Storage storage) {
    return Optional.ofNullable(nodes.inventories().byNode().get(node))
        .flatMap(it -> it.volume(storage.source()));
  }

  Set<NodeId> nodesWith(Storage storage) {
    return nodes.inventories().nodesWith(storage.source());
  }

  String describeLocations(List<Storage> found) {
    return NodeFacts.joinFirstFew(
        found.stream()
            .map(it -> it.describe() + " is on " + nodes.names(nodesWith(it)))
            .distinct()
            .toList());
  }

  Set<NodeId> eligibleNodes(List<ServiceStep> group) {
    Set<NodeId> all = new TreeSet<>(nodes.view().nodes().keySet());
    group.forEach(step -> all.retainAll(nodes.eligible(checks.spec(step))));
    return all;
  }

  /** Whether Compose created one of the volumes; then even a stack file must keep using it. */
  boolean hasComposeVolume(List<Storage> found) {
    return found.stream()
        .flatMap(each -> nodesWith(each).stream().flatMap(id -> volume(id, each).stream()))
        .anyMatch(volume -> !volume.project().isEmpty());
  }

  /** Narrows the candidates to the node whose volume Compose created, if there is exactly one. */
  Set<NodeId> preferComposeNode(List<Storage> found, Set<NodeId> candidates) {
    Set<NodeId> withComposeVolume = new TreeSet<>(candidates);
    withComposeVolume.removeIf(
        id ->
            found.stream()
                .flatMap(it -> volume(id, it).stream())
                .allMatch(it -> it.project().isEmpty()));
    return withComposeVolume.size() == 1 ? withComposeVolume : candidates;
  }
}
