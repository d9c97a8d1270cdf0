package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.volume.Volume;
import io.skep.model.VolumeId;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster volumes that one service of a deployment (the giver) releases, and that another
 * (the taker) can use only afterwards. A step changes its service {@code from} one version {@code
 * to} another. Unlike {@link ExclusiveResources}, this also counts read-only mounts, and the
 * volumes that a mount of a volume group selects.
 */
public record VolumeHandover(SwarmView view, ServiceStep giver, ServiceStep taker) {
  public List<VolumeId> volumes() {
    Volumes all = view.shared().volumes();
    return mounts(giver.from())
        .flatMap(
            old ->
                all.selectedBy(old).stream()
                    .filter(id -> isHandedOver(old, all.get(id).orElseThrow())))
        .distinct()
        .toList();
  }

  /** Whether the volume passes from giver to taker, and the two cannot use it at the same time. */
  private boolean isHandedOver(ClusterMount old, Volume volume) {
    return mounts(giver.to()).noneMatch(each -> each.selects(volume.spec()))
        && mounts(taker.from()).noneMatch(each -> each.selects(volume.spec()))
        && mounts(taker.to())
            .filter(each -> each.selects(volume.spec()))
            .anyMatch(
                each ->
                    volume.mode().attachesToOneNode()
                        || !volume.mode().allowsSharing(each.writes(), old.writes()));
  }

  /** Whether a task of the giver that runs, or may still run, uses one of these volumes. */
  boolean isStillInUse() {
    return volumes().stream()
        .flatMap(id -> view.shared().volumes().usersOf(id).stream())
        .map(id -> view.task(id).orElseThrow().value())
        .anyMatch(task -> task.isRunnable() && task.serviceId().equals(giver.id()));
  }

  /** Returns the cluster mounts of a service before or after a step. */
  public static Stream<ClusterMount> mounts(ServiceStep.@Nullable Version version) {
    return version == null
        ? Stream.empty()
        : ClusterMount.of(version.spec().taskTemplate()).stream();
  }
}
