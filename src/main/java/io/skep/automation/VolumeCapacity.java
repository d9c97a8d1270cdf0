package io.skep.automation;

import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.List;

/** Computes how many replicas a service can have before it runs out of cluster volumes. */
final class VolumeCapacity {
  private VolumeCapacity() {}

  /** Returns {@link Long#MAX_VALUE} if the tasks can share their volumes, or have none. */
  static long maxReplicas(SwarmView view, ServiceId id, ServiceSpec spec) {
    Volumes all = view.shared().volumes();
    List<ClusterMount> mounts = ClusterMount.of(spec.taskTemplate());
    long max = Long.MAX_VALUE;
    for (ClusterMount mount : mounts) {
      List<VolumeId> candidates = all.selectedBy(mount);
      if (candidates.stream()
          .noneMatch(
              each ->
                  all.get(each)
                      .orElseThrow()
                      .mode()
                      .allowsSharing(mount.writes(), mount.writes()))) {
        long needed =
            mounts.stream().filter(other -> other.source().equals(mount.source())).count();
        max =
            Math.min(
                max,
                candidates.stream().filter(each -> isAvailableTo(view, each, id)).count() / needed);
      }
    }
    return max;
  }

  /** Whether the service's live tasks use the volume, or none does and it accepts tasks. */
  private static boolean isAvailableTo(SwarmView view, VolumeId volume, ServiceId service) {
    Volumes all = view.shared().volumes();
    List<Task> users =
        all.usersOf(volume).stream()
            .map(id -> view.task(id).orElseThrow().value())
            .filter(Task::isRunnable)
            .toList();
    return users.isEmpty()
        ? all.get(volume).orElseThrow().whyUnavailable().isEmpty()
        : users.stream().anyMatch(task -> task.serviceId().equals(service));
  }
}
