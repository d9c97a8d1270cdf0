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
import io.skep.orchestrator.deploy.Holdings;
import io.skep.state.SwarmView;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds services that would start writing to the storage of a running service that is not in the
 * stack's files. Sharing may be intended, so only an apparent second instance is refused.
 */
public record SecondWriters(List<ServiceStep> steps, List<String> warnings, List<String> problems) {
  /** Checks the steps against every service for which the deployment has no step. */
  public void check(SwarmView view, String stack) {
    Set<ServiceId> known = steps.stream().map(ServiceStep::id).collect(Collectors.toSet());
    for (ServiceId id : new TreeMap<>(view.serviceNames()).values()) {
      Service other = view.service(id).orElseThrow().value();
      if (known.contains(id)) {
        continue;
      }
      if (other.spec().label(StackSpec.NAMESPACE).filter(stack::equals).isPresent()) {
        besideOrphan(other);
      } else {
        besideStranger(new NodeFacts(view, Inventories.NONE), other);
      }
    }
  }

  /** Checks against a service of this stack that is no longer in the files. */
  private void besideOrphan(Service orphan) {
    ServiceSpec old = orphan.spec();
    for (ServiceStep step : steps) {
      for (String storage : common(step, Holdings.storage(old.taskTemplate()).toList())) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        boolean isRenamed =
            step.from() == null
                && (sameProgram(spec, old)
                    || (local(old).contains(storage)
                        && targets(spec, storage).equals(targets(old, storage))));
        add(
            step,
            storage,
            orphan,
            isRenamed,
            "if it replaces that service, remove that, as --prune does");
      }
    }
  }

  /**
   * Checks against a service outside the stack. Stacks often share host paths, so those are
   * reported only for a second instance of the same program.
   */
  private void besideStranger(NodeFacts nodes, Service other) {
    ServiceSpec old = other.spec();
    for (ServiceStep step : steps) {
      for (String volume : common(step, local(old))) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        boolean isRenamed = sameProgram(spec, old) && isSingle(spec) && isSingle(old);
        add(step, volume, other, isRenamed, "if it replaces that service, remove that first");
      }
      for (String path : common(step, Holdings.storage(old.taskTemplate()).toList())) {
        ServiceSpec spec = requireNonNull(step.to()).spec();
        if (path.startsWith("/")
            && mayHoldData(path)
            && sameProgram(spec, old)
            && isSingle(spec)
            && isSingle(old)
            && !Collections.disjoint(nodes.eligible(spec), nodes.eligible(old))) {
          add(step, path, other, true, "if it replaces that service, remove that first");
        }
      }
    }
  }

  private void add(
      ServiceStep step, String storage, Service other, boolean isRenamed, String remedy) {
    if (DataPolicy.shares(requireNonNull(step.to()).spec())) {
      return;
    }
    String words =
        "%s: it would write to %s beside %s; %s"
            .formatted(step.name(), storage, other.name(), remedy);
    if (isRenamed) {
      problems.add(words + ", or else label it " + DataPolicy.SHARE_LABEL + "=true");
    } else {
      warnings.add(words);
    }
  }

  private static List<String> common(ServiceStep step, List<String> written) {
    return written.isEmpty()
        ? List.of()
        : Holdings.takenStorage(step).stream().filter(written::contains).toList();
  }

  /** Returns the local volumes, except templates that give each service its own by name. */
  private static List<String> local(ServiceSpec spec) {
    return LocalVolumes.of(DeclaredSpec.task(spec)).stream()
        .filter(volume -> !volume.contains(".Service."))
        .toList();
  }

  private static boolean isSingle(ServiceSpec spec) {
    return !spec.runsToCompletion() && spec.replicas().filter(count -> count == 1).isPresent();
  }

  static Set<String> targets(ServiceSpec spec, String storage) {
    return Holdings.mounts(spec.taskTemplate())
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
    return !LocalVolumes.isOfEachHost(source) && !source.matches("/(tmp|var/tmp|var/log)/?");
  }
}
