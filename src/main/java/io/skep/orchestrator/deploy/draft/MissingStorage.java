package io.skep.orchestrator.deploy.draft;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.NodeId;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Reports volumes and host paths that a service starts mounting, but that the nodes lack. */
record MissingStorage(NodeChecks plan, NodeFacts nodes, Remarks remarks) {
  void check() {
    for (ServiceStep step : plan.changed()) {
      Set<NodeId> eligible = nodes.eligible(plan.spec(step));
      for (Storage storage : Storage.newIn(step)) {
        Set<NodeId> having = nodes.answers().nodesWith(storage.source());
        if (having.isEmpty()) {
          nowhere(step, storage, eligible);
        } else if (plan.spec(step).isGlobal()
            || !storage.local()
            || VolumeChecks.isFree(plan.spec(step))) {
          notEverywhere(step, storage, eligible, having);
        }
      }
    }
  }

  private void nowhere(ServiceStep step, Storage storage, Set<NodeId> eligible) {
    ServiceSpec spec = plan.spec(step);
    boolean isCertain = eligible.stream().noneMatch(nodes.answers().old()::contains);
    if (!storage.created()) {
      List<NodeId> silent = nodes.silent(eligible);
      // Swarm creates a missing external volume, but fails on a missing path.
      remarks.refuseIf(
          isCertain && (storage.isPath() ? !mayBeMade(storage) : plan.isCompose()),
          step.name(),
          missing(
              storage, "on no node" + (silent.isEmpty() ? "" : ", and " + nodes.silence(silent))));
    } else if (!storage.isPath()) {
      plan.inProject(storage.source()).stream()
          .filter(_ -> !VolumeChecks.isFree(spec))
          .forEach(other -> inOtherProject(step, storage, other));
    } else if (storage.local() && plan.origin().filled().contains(storage.source())) {
      remarks.refuseIf(
          isCertain && !VolumeChecks.isFree(spec),
          step.name(),
          "%s is where this command runs, but on no node; copy it to a node, or send files with configs"
              .formatted(storage.source()));
    } else if (plan.isRelative(storage.source())
        && isCertain
        && nodes.answers().nodesWith(plan.origin().directory()).isEmpty()) {
      remarks.warn(
          step.name(),
          "%s is created empty on a node, as none has the directory of the files; send files with configs"
              .formatted(storage.source()));
    }
  }

  /** Checks storage that every eligible node needs, because the service is not placed with it. */
  private void notEverywhere(
      ServiceStep step, Storage storage, Set<NodeId> eligible, Set<NodeId> having) {
    Set<NodeId> lacking = new TreeSet<>(eligible);
    lacking.retainAll(nodes.answers().found().keySet());
    lacking.removeAll(having);
    lacking.removeIf(id -> nodes.node(id).isDrained());
    boolean isNeeded =
        !storage.created() || (storage.isPath() && storage.local() && !storage.writable());
    if (!lacking.isEmpty() && isNeeded) {
      remarks.refuseIf(
          plan.isCompose() && !mayBeMade(storage),
          step.name(),
          missing(storage, "not on " + nodes.names(lacking))
              + ", or constrain the service to "
              + nodes.names(having));
    }
  }

  private static String missing(Storage storage, String where) {
    return storage.isPath()
        ? "%s is %s; create it".formatted(storage.source(), where)
        : "the external volume %s is %s; create it with docker volume create"
            .formatted(storage.source(), where);
  }

  /** Whether another mount of the stack may create the path first. */
  private boolean mayBeMade(Storage path) {
    return plan.changed().stream()
        .flatMap(step -> Storage.of(plan.spec(step)).stream())
        .anyMatch(
            other ->
                other.isPath()
                    && (other.source().equals(path.source())
                        ? other.created() && !path.created()
                        : other.writable()
                            && (path.source().startsWith(other.source() + "/")
                                || other.source().equals("/"))));
  }

  private void inOtherProject(ServiceStep step, Storage storage, String other) {
    String project = plan.origin().name();
    List<NodeId> having =
        nodes.answers().found().entrySet().stream()
            .filter(
                it ->
                    it.getValue()
                        .volume(other)
                        .filter(v -> v.project().equals(project))
                        .isPresent())
            .map(it -> it.getKey())
            .toList();
    boolean isOfAStack =
        nodes.view().services().values().stream()
            .flatMap(each -> Storage.of(each.value().spec()).stream())
            .anyMatch(each -> each.source().equals(other));
    if (!having.isEmpty() && !isOfAStack) {
      remarks.refuse(
          step.name(),
          "%1$s would be empty, while Compose has the data in %2$s on %3$s; name the stack %4$s, or declare the volume with external: true and name: %2$s; %5$s"
              .formatted(
                  storage.words(),
                  other,
                  nodes.names(having),
                  project,
                  ComposeProject.OTHER_PROJECT.formatted(plan.draft().spec().stack())));
    }
  }
}
