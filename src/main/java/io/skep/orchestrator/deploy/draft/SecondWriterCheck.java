package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.inventory.Inventories;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.Mount;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.state.SwarmView;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds services that a stack deployment would let write to the storage of a running service that
 * is not in the stack's files. Sharing may be intended, so only an apparent second instance is
 * refused. A step changes one service {@code from} its current version {@code to} a new one.
 */
public record SecondWriterCheck(
    List<ServiceStep> steps, List<String> warnings, List<String> problems) {
  /** Checks the steps against every service for which the deployment has no step. */
  public void check(SwarmView view, String stack) {
    Set<ServiceId> deployedIds = steps.stream().map(ServiceStep::id).collect(Collectors.toSet());
    for (ServiceId id : new TreeMap<>(view.serviceNames()).values()) {
      Service other = view.service(id).orElseThrow().value();
      if (deployedIds.contains(id)) {
        continue;
      }
      if (other.spec().label(StackSpec.NAMESPACE).filter(stack::equals).isPresent()) {
        checkOrphan(other);
      } else {
        checkOutsider(new NodeFacts(view, Inventories.NONE), other);
      }
    }
  }

  /** Checks against a service of this stack that is no longer in the files. */
  private void checkOrphan(Service orphan) {
    ServiceSpec otherSpec = orphan.spec();
    for (ServiceStep step : steps) {
      for (String storage :
          sharedStorage(
              step, ExclusiveResources.writableStorage(otherSpec.taskTemplate()).toList())) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        boolean isSecondInstance =
            step.from() == null
                && (sameProgram(spec, otherSpec)
                    || (localVolumes(otherSpec).contains(storage)
                        && mountTargets(spec, storage).equals(mountTargets(otherSpec, storage))));
        report(
            step,
            storage,
            orphan,
            isSecondInstance,
            "if it replaces that service, remove that, as --prune does");
      }
    }
  }

  /**
   * Checks against a service outside the stack. Stacks often share host paths, so those are
   * reported only for a second instance of the same program.
   */
  private void checkOutsider(NodeFacts nodes, Service other) {
    ServiceSpec otherSpec = other.spec();
    for (ServiceStep step : steps) {
      for (String volume : sharedStorage(step, localVolumes(otherSpec))) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        boolean isSecondInstance =
            sameProgram(spec, otherSpec) && isSingleReplica(spec) && isSingleReplica(otherSpec);
        report(
            step,
            volume,
            other,
            isSecondInstance,
            "if it replaces that service, remove that first");
      }
      for (String path :
          sharedStorage(
              step, ExclusiveResources.writableStorage(otherSpec.taskTemplate()).toList())) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        if (path.startsWith("/")
            && mayHoldData(path)
            && sameProgram(spec, otherSpec)
            && isSingleReplica(spec)
            && isSingleReplica(otherSpec)
            && !Collections.disjoint(nodes.eligible(spec), nodes.eligible(otherSpec))) {
          report(step, path, other, true, "if it replaces that service, remove that first");
        }
      }
    }
  }

  private void report(
      ServiceStep step, String storage, Service other, boolean isSecondInstance, String remedy) {
    if (DataPolicy.allowsSharing(requireNonNull(step.to()).spec())) {
      return;
    }
    String message =
        "%s: it would write to %s beside %s; %s"
            .formatted(step.name(), storage, other.name(), remedy);
    if (isSecondInstance) {
      problems.add(message + ", or else label it " + DataPolicy.SHARE_LABEL + "=true");
    } else {
      warnings.add(message);
    }
  }

  private static List<String> sharedStorage(ServiceStep step, List<String> written) {
    return written.isEmpty()
        ? List.of()
        : ExclusiveResources.newlyWrittenStorage(step).stream().filter(written::contains).toList();
  }

  /** Returns the writable local volumes, except those whose name template has the service. */
  private static List<String> localVolumes(ServiceSpec spec) {
    return LocalVolumes.writable(DeclaredSpec.taskTemplate(spec)).stream()
        .filter(volume -> !volume.contains(".Service."))
        .toList();
  }

  private static boolean isSingleReplica(ServiceSpec spec) {
    return !spec.runsToCompletion() && spec.replicas().filter(count -> count == 1).isPresent();
  }

  static Set<String> mountTargets(ServiceSpec spec, String storage) {
    return ExclusiveResources.mounts(spec.taskTemplate())
        .filter(mount -> storage.equals(mount.source()))
        .map(Mount::target)
        .map(String::valueOf)
        .collect(Collectors.toSet());
  }

  private static boolean sameProgram(ServiceSpec one, ServiceSpec other) {
    return sameProgram(one.image(), other.image());
  }

  static boolean sameProgram(String image, String other) {
    return ImageName.repository(image).equals(ImageName.repository(other));
  }

  /** False for host paths to which any program may write, such as system and temp directories. */
  static boolean mayHoldData(String source) {
    return !LocalVolumes.isSystemPath(source) && !source.matches("/(tmp|var/tmp|var/log)/?");
  }
}
