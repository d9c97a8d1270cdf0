package io.skep.command.admission;

import io.skep.entity.volume.Volume;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.fault.SpecFaults;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Warns of cluster volume mounts that would keep a service's tasks pending. Such mounts are not
 * refused, because the volumes may be created afterwards.
 */
public final class VolumeAdvice {
  private VolumeAdvice() {}

  public static List<String> warnings(SwarmView view, ServiceSpec spec) {
    Volumes volumes = view.shared().volumes();
    List<String> warnings = new ArrayList<>();
    for (ClusterMount mount : ClusterMount.of(spec.taskTemplate())) {
      findProblem(view, mount, spec.replicas().orElse(1L))
          .ifPresent(why -> warnings.add("mount " + mount.target() + ": " + why));
    }
    Optional.ofNullable(spec.taskTemplate())
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::mounts)
        .stream()
        .flatMap(List::stream)
        .filter(mount -> "volume".equalsIgnoreCase(mount.type()))
        .filter(mount -> volumes.named(SpecFaults.orEmpty(mount.source())).isPresent())
        .forEach(
            mount ->
                warnings.add(
                    ("mount %s: type volume gets a local volume %s, not the cluster volume of that"
                            + " name (for that, use type cluster)")
                        .formatted(mount.target(), mount.source())));
    return warnings;
  }

  private static Optional<String> findProblem(SwarmView view, ClusterMount mount, long replicas) {
    Volumes volumes = view.shared().volumes();
    List<Volume> selected =
        volumes.selectedBy(mount).stream().map(id -> volumes.get(id).orElseThrow()).toList();
    if (selected.isEmpty()) {
      return Optional.of(
          Volumes.notFoundMessage(view, mount) + "; the tasks wait until there is one");
    }
    List<Volume> usable =
        selected.stream()
            .filter(volume -> !(mount.writes() && volume.mode().forbidsWrites()))
            .toList();
    if (usable.isEmpty()) {
      return Optional.of(
          "volume "
              + selected.getFirst().name()
              + " has sharing readonly, so the mount must be too");
    }
    if (usable.size() < replicas
        && usable.stream()
            .noneMatch(it -> it.mode().allowsSharing(mount.writes(), mount.writes()))) {
      return Optional.of(
          "only %d of %d replicas can run, as %s cannot be shared this way (sharing %s)"
              .formatted(
                  usable.size(), replicas, mount.source(), usable.getFirst().mode().sharing()));
    }
    return usable.stream()
        // Not created yet, and a driver call for the volume itself (no node) is failing.
        .filter(volume -> volume.info() == null && volume.faultOn(null).isPresent())
        .findFirst()
        .flatMap(
            volume -> volume.whyUnavailable().map(why -> "volume " + volume.name() + " " + why));
  }
}
