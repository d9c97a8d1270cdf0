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

/** Finds which nodes have the volumes and host paths of a stack, and which services share them. */
record FoundData(NodeChecks plan, NodeFacts nodes) {
  /** Groups the services that share storage, and whose constraints allow one node for all. */
  List<List<ServiceStep>> groups(List<ServiceStep> steps) {
    List<List<ServiceStep>> groups = new ArrayList<>();
    for (ServiceStep step : steps) {
      if (step.action() == ServiceStep.Action.REMOVE
          || plan.spec(step).isGlobal()
          || BackupLabels.isBackup(plan.spec(step)) // A backup job finds its data anyway.
          || VolumeChecks.isFree(plan.spec(step))) {
        continue;
      }
      List<ServiceStep> joined = new ArrayList<>(List.of(step));
      for (List<ServiceStep> other : List.copyOf(groups)) {
        if (plan.isCompose()
            && other.stream().anyMatch(each -> share(each, step))
            && !Collections.disjoint(eligible(other), eligible(joined))) {
          groups.remove(other);
          joined.addAll(0, other);
        }
      }
      groups.add(joined);
    }
    return groups;
  }

  private boolean share(ServiceStep one, ServiceStep other) {
    return local(one)
        .anyMatch(
            a ->
                local(other)
                    .anyMatch(
                        b ->
                            (a.writable() || b.writable())
                                && ((a.source() + "/").startsWith(b.source() + "/")
                                    || b.source().startsWith(a.source() + "/"))));
  }

  /** Returns the service's storage, except volumes that its nodes report to be on a file server. */
  Stream<Storage> local(ServiceStep step) {
    return Storage.of(plan.spec(step)).stream()
        .filter(Storage::local)
        .filter(
            each ->
                having(each).isEmpty()
                    || !eligible(List.of(step)).stream()
                        .filter(nodes.answers().found()::containsKey)
                        .allMatch(
                            id -> volume(id, each).filter(Inventory.Volume::remote).isPresent()));
  }

  private Optional<Inventory.Volume> volume(NodeId node, Storage storage) {
    return Optional.ofNullable(nodes.answers().found().get(node))
        .flatMap(it -> it.volume(storage.source()));
  }

  Set<NodeId> having(Storage storage) {
    return nodes.answers().nodesWith(storage.source());
  }

  String where(List<Storage> found) {
    return NodeFacts.some(
        found.stream()
            .map(it -> it.words() + " is on " + nodes.names(having(it)))
            .distinct()
            .toList());
  }

  Set<NodeId> eligible(List<ServiceStep> group) {
    Set<NodeId> all = new TreeSet<>(nodes.view().nodes().keySet());
    group.forEach(step -> all.retainAll(nodes.eligible(plan.spec(step))));
    return all;
  }

  /** Whether Compose created one of the volumes, which even a stack file must not abandon. */
  boolean isOfCompose(List<Storage> found) {
    return found.stream()
        .flatMap(each -> having(each).stream().flatMap(id -> volume(id, each).stream()))
        .anyMatch(volume -> !volume.project().isEmpty());
  }

  /** Narrows the candidates to the node whose volume Compose created, if there is exactly one. */
  Set<NodeId> ownOfCompose(List<Storage> found, Set<NodeId> candidates) {
    Set<NodeId> own = new TreeSet<>(candidates);
    own.removeIf(
        id ->
            found.stream()
                .flatMap(it -> volume(id, it).stream())
                .allMatch(it -> it.project().isEmpty()));
    return own.size() == 1 ? own : candidates;
  }
}
