package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.volume.Volume;
import io.skep.model.spec.DataPolicy;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.deploy.ExclusiveResources;
import io.skep.orchestrator.deploy.VolumeHandover;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a deployment's cluster (CSI) volume mounts against a view of the swarm that includes its
 * new volumes. Refuses a mount that matches no volume, and warns about volumes that a service (the
 * giver) stops mounting or hands to another (the taker). A step's {@code from} and {@code to} are
 * the service before and after the deployment.
 */
record ClusterMountChecks(
    SwarmView view, List<ServiceStep> steps, List<String> warnings, List<String> problems) {
  /** Adds the warnings and problems. {@code remedy} is the advice for a missing volume. */
  void check(String stack, String remedy) {
    for (ServiceStep step : steps) {
      for (ClusterMount mount : VolumeHandover.mounts(step.to()).toList()) {
        if (view.shared().volumes().selectedBy(mount).isEmpty()) {
          problems.add(
              "%s: %s; %s".formatted(step.name(), Volumes.notFoundMessage(view, mount), remedy));
        } else if (mount.group().isPresent()) {
          warnOfOtherStacks(stack, step, mount);
        }
      }
      VolumeHandover.mounts(step.from()).forEach(mount -> checkReleased(step, mount));
    }
  }

  private List<Volume> selectedVolumes(ClusterMount mount) {
    Volumes all = view.shared().volumes();
    return all.selectedBy(mount).stream().map(id -> all.get(id).orElseThrow()).toList();
  }

  /** Warns if the group has volumes of another stack, because group names get no stack prefix. */
  private void warnOfOtherStacks(String stack, ServiceStep step, ClusterMount mount) {
    selectedVolumes(mount).stream()
        .flatMap(volume -> Stream.ofNullable(volume.spec().labels().get(StackSpec.NAMESPACE)))
        .filter(other -> !other.equals(stack))
        .findFirst()
        .ifPresent(
            other ->
                warnings.add(
                    "%s may get volumes of the stack %s, which has some in %s"
                        .formatted(step.name(), other, mount.source())));
  }

  private void checkReleased(ServiceStep giver, ClusterMount mount) {
    List<Volume> released =
        selectedVolumes(mount).stream().filter(volume -> !selects(giver.to(), volume)).toList();
    if (released.isEmpty()) {
      return;
    }
    List<ServiceStep> takers =
        steps.stream()
            .filter(
                other ->
                    released.stream()
                        .anyMatch(it -> selects(other.to(), it) && !selects(other.from(), it)))
            .toList();
    if (takers.isEmpty()) {
      warnings.add(
          "%s no longer mounts %s; no volume is deleted".formatted(giver.name(), mount.source()));
    }
    for (ServiceStep taker : takers) {
      if (VolumeHandover.mounts(taker.to())
          .anyMatch(it -> it.group().isPresent() && it.source().equals(mount.source()))) {
        checkGroupHandover(mount, giver, taker);
      } else if (!new VolumeHandover(view, giver, taker).volumes().isEmpty()
          || ExclusiveResources.handedOverStorage(giver, taker).contains(mount.source())) {
        warnings.add(
            "%s takes the volume %s over from %s, whose tasks stop first"
                .formatted(taker.name(), mount.source(), giver.name()));
      }
    }
  }

  /**
   * Checks a volume group that passes between services. A volume is reserved for a replica (its
   * "keeper") by service name, so the taker's replicas count as new and would get unused volumes.
   */
  private void checkGroupHandover(ClusterMount mount, ServiceStep giver, ServiceStep taker) {
    List<Volume> members = selectedVolumes(mount);
    String reservations =
        members.stream()
            .flatMap(
                volume ->
                    volume.keepers().stream()
                        .filter(keeper -> keeper.service().equals(giver.name()))
                        .map(keeper -> keeper.slotName() + " has " + volume.name()))
            .collect(Collectors.joining(", "));
    String unused =
        members.stream()
            .filter(volume -> volume.keepers().isEmpty() && volume.availability().equals("active"))
            .map(Volume::name)
            .collect(Collectors.joining(", "));
    if (reservations.isEmpty()
        || unused.isEmpty()
        || VolumeChecks.mayStartWithoutData(requireNonNull(taker.to()).spec())) {
      warnings.add(
          "%s takes %s over from %s, whose tasks stop first; a slot may get the volume of another%s"
              .formatted(
                  taker.name(),
                  mount.source(),
                  giver.name(),
                  reservations.isEmpty() ? "" : " (" + reservations + ")"));
    } else {
      problems.add(
          "%s: it takes %s over from %s, but would get unused volumes before those with data; set the availability of %s to pause, or label it %s=freely"
              .formatted(taker.name(), mount.source(), giver.name(), unused, DataPolicy.LABEL));
    }
  }

  private static boolean selects(ServiceStep.@Nullable Version version, Volume volume) {
    return VolumeHandover.mounts(version).anyMatch(mount -> mount.selects(volume.spec()));
  }
}
