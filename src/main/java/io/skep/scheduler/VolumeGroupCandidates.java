package io.skep.scheduler;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskState;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which cluster volumes a task may get for a mount that names a volume group. A volume
 * remembers the slots (replicas) that have used it, as {@link Keeper}s with their mount paths
 * (targets). Such a slot gets that volume again, and no other.
 */
final class VolumeGroupCandidates {
  private VolumeGroupCandidates() {}

  /** Returns the volumes that a mount may get, the best first, except those already taken. */
  static List<VolumeId> of(VolumeUses uses, Task task, ClusterMount mount, Set<VolumeId> taken) {
    SwarmView view = uses.view();
    Volumes volumes = view.shared().volumes();
    List<VolumeId> all = volumes.selectedBy(mount);
    if (mount.group().isEmpty()) {
      return all;
    }
    Keeper self = volumes.slotKey(view, task, mount.target()).orElse(null);
    Set<String> targets =
        ClusterMount.of(task.spec()).stream().map(ClusterMount::target).collect(Collectors.toSet());
    List<VolumeId> remaining = all.stream().filter(id -> !taken.contains(id)).toList();
    // The slot's volume at this target, or else at a target that the task no longer mounts.
    Optional<VolumeId> own =
        firstKeptBy(view, remaining, each -> each.equals(self))
            .or(
                () ->
                    firstKeptBy(
                        view,
                        remaining,
                        each ->
                            self != null
                                && each.sameSlot(self)
                                && !targets.contains(each.target())));
    if (own.isPresent()) {
      return List.of(own.get());
    }
    return remaining.stream()
        .filter(id -> !isReserved(view, volumes.get(id).orElseThrow(), task, mount))
        .sorted(
            Comparator.comparingInt((VolumeId id) -> uses.of(id).size())
                .thenComparingInt(id -> reuseRank(volumes.get(id).orElseThrow(), task)))
        .toList();
  }

  private static Optional<VolumeId> firstKeptBy(
      SwarmView view, List<VolumeId> candidates, Predicate<Keeper> matches) {
    return candidates.stream()
        .filter(
            id ->
                view.shared().volumes().get(id).orElseThrow().keepers().stream().anyMatch(matches))
        .findFirst();
  }

  /** Ranks a volume: 0 if never used, 1 if used only by the task's service, otherwise 2. */
  private static int reuseRank(Volume volume, Task task) {
    if (volume.keepers().isEmpty()) {
      return 0;
    }
    return volume.keepers().stream().allMatch(it -> it.service().equals(task.serviceName()))
        ? 1
        : 2;
  }

  /** Whether the task would block another slot that may return to the volume. */
  private static boolean isReserved(SwarmView view, Volume volume, Task task, ClusterMount mount) {
    // true: assume that the returning slot writes
    return !volume.mode().allowsSharing(mount.writes(), true)
        && volume.keepers().stream().anyMatch(keeper -> mayReturn(view, keeper, volume, task));
  }

  private static boolean mayReturn(SwarmView view, Keeper keeper, Volume volume, Task task) {
    ServiceId id = view.serviceNamed(keeper.service()).orElse(null);
    Service service = id == null ? null : view.service(id).orElseThrow().value();
    if (id == null || service == null || !mountsVolume(service, volume)) {
      return false;
    }
    if (!id.equals(task.serviceId())) {
      return true;
    }
    if (keeper.slotNumber().isEmpty()) { // a global service: the slot is a node ID
      return view.node(new NodeId(keeper.slot())).isPresent();
    }
    long slot = keeper.slotNumber().orElseThrow();
    return slot <= service.spec().replicas().orElse(0L)
        || view.tasksOf(id).stream()
            .map(each -> view.task(each).orElseThrow().value())
            .anyMatch(each -> each.slot() == slot && each.desired() != TaskState.REMOVE);
  }

  /** Whether the current or previous spec mounts the volume; a rollback must find its data. */
  private static boolean mountsVolume(Service service, Volume volume) {
    return Stream.concat(Stream.of(service.spec()), Stream.ofNullable(service.previousSpec()))
        .flatMap(spec -> ClusterMount.of(spec.taskTemplate()).stream())
        .anyMatch(mount -> mount.selects(volume.spec()));
  }
}
