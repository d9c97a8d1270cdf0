package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks a planned deployment for volumes and host paths ({@link Storage}) that a service starts
 * mounting, but that the nodes lack. A node's inventory is its report of what it has. The "origin"
 * is the Compose project on the client. {@code mayLeaveData} means that a label lets the service's
 * tasks start on any node, regardless of their data; {@code local} storage is on one node's disk.
 */
record MissingStorage(NodeChecks checks, NodeFacts nodes, DraftFindings findings) {
  void check() {
    for (ServiceStep step : checks.createAndUpdateSteps()) {
      Set<NodeId> eligible = nodes.eligible(checks.spec(step));
      for (Storage storage : Storage.addedBy(step)) {
        Set<NodeId> nodesWith = nodes.inventories().nodesWith(storage.source());
        if (nodesWith.isEmpty()) {
          checkMissingEverywhere(step, storage, eligible);
        } else if (checks.spec(step).isGlobal()
            || !storage.local()
            || VolumeChecks.mayStartWithoutData(checks.spec(step))) {
          checkOnAllNodes(step, storage, eligible, nodesWith);
        }
      }
    }
  }

  private void checkMissingEverywhere(ServiceStep step, Storage storage, Set<NodeId> eligible) {
    ServiceSpec spec = checks.spec(step);
    boolean allCanReport = eligible.stream().noneMatch(nodes.inventories().unsupported()::contains);
    if (!storage.autoCreated()) {
      List<NodeId> unresponsive = nodes.unresponsive(eligible);
      // Swarm creates a missing external volume, but fails on a missing path.
      findings.refuseOrWarn(
          allCanReport && (storage.isPath() ? !mayBeCreated(storage) : checks.usesComposeFormat()),
          step.name(),
          missingMessage(
              storage,
              "on no node"
                  + (unresponsive.isEmpty()
                      ? ""
                      : ", and " + nodes.noResponseMessage(unresponsive))));
    } else if (!storage.isPath()) {
      checks.composeVolumeName(storage.source()).stream()
          .filter(_ -> !VolumeChecks.mayStartWithoutData(spec))
          .forEach(other -> checkOtherProject(step, storage, other));
    } else if (storage.local()
        && checks.origin().nonEmptyBindSources().contains(storage.source())) {
      findings.refuseOrWarn(
          allCanReport && !VolumeChecks.mayStartWithoutData(spec),
          step.name(),
          "%s is where this command runs, but on no node; copy it to a node, or send files with configs"
              .formatted(storage.source()));
    } else if (checks.isUnderProject(storage.source())
        && allCanReport
        && nodes.inventories().nodesWith(checks.origin().directory()).isEmpty()) {
      findings.warn(
          step.name(),
          "%s is created empty on a node, as none has the directory of the files; send files with configs"
              .formatted(storage.source()));
    }
  }

  /** Checks storage that every eligible node needs, as tasks do not follow it to its node. */
  private void checkOnAllNodes(
      ServiceStep step, Storage storage, Set<NodeId> eligible, Set<NodeId> nodesWith) {
    Set<NodeId> nodesWithout = new TreeSet<>(eligible);
    nodesWithout.retainAll(nodes.inventories().byNode().keySet());
    nodesWithout.removeAll(nodesWith);
    nodesWithout.removeIf(id -> nodes.node(id).isDrained());
    boolean isNeeded =
        !storage.autoCreated() || (storage.isPath() && storage.local() && !storage.writable());
    if (!nodesWithout.isEmpty() && isNeeded) {
      findings.refuseOrWarn(
          checks.usesComposeFormat() && !mayBeCreated(storage),
          step.name(),
          missingMessage(storage, "not on " + nodes.names(nodesWithout))
              + ", or constrain the service to "
              + nodes.names(nodesWith));
    }
  }

  private static String missingMessage(Storage storage, String where) {
    return storage.isPath()
        ? "%s is %s; create it".formatted(storage.source(), where)
        : "the external volume %s is %s; create it with docker volume create"
            .formatted(storage.source(), where);
  }

  /** Whether another mount of the stack may create the path first. */
  private boolean mayBeCreated(Storage path) {
    return checks.createAndUpdateSteps().stream()
        .flatMap(step -> Storage.of(checks.spec(step)).stream())
        .anyMatch(
            other ->
                other.isPath()
                    && (other.source().equals(path.source())
                        ? other.autoCreated() && !path.autoCreated()
                        : other.writable()
                            && (path.source().startsWith(other.source() + "/")
                                || other.source().equals("/"))));
  }

  /**
   * Refuses a new, empty volume if the Compose project has the data in the volume {@code other}.
   */
  private void checkOtherProject(ServiceStep step, Storage storage, String other) {
    String project = checks.origin().name();
    List<NodeId> nodesWith =
        nodes.inventories().byNode().entrySet().stream()
            .filter(
                it ->
                    it.getValue()
                        .volume(other)
                        .filter(v -> v.project().equals(project))
                        .isPresent())
            .map(it -> it.getKey())
            .toList();
    boolean isUsedByService =
        nodes.view().services().values().stream()
            .flatMap(each -> Storage.of(each.value().spec()).stream())
            .anyMatch(each -> each.source().equals(other));
    if (!nodesWith.isEmpty() && !isUsedByService) {
      findings.refuse(
          step.name(),
          "%1$s would be empty, while Compose has the data in %2$s on %3$s; name the stack %4$s, or declare the volume with external: true and name: %2$s; %5$s"
              .formatted(
                  storage.describe(),
                  other,
                  nodes.names(nodesWith),
                  project,
                  ComposeProject.OTHER_PROJECT_HINT.formatted(checks.draft().spec().stack())));
    }
  }
}
