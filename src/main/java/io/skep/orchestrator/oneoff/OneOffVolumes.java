package io.skep.orchestrator.oneoff;

import io.skep.model.OneOffNames;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskSpec;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.ClusterMount;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks whether a one-off task ({@code skep run}) can get the cluster volumes of its service. */
record OneOffVolumes(SwarmView view, TaskSpec template) {
  /** Why the task cannot get a volume, and what to do; the scheduler finds all other obstacles. */
  Optional<String> obstacle(@Nullable Long requestedSlot) {
    return ClusterMount.of(template).stream()
        .flatMap(
            mount ->
                (mount.group().isPresent()
                        ? groupObstacle(mount, requestedSlot)
                        : volumeObstacle(mount))
                    .stream())
        .findFirst();
  }

  private static Optional<String> groupObstacle(ClusterMount mount, @Nullable Long slot) {
    return Optional.ofNullable(slot)
        .map(
            number ->
                "slot: %d (expected: none, as a command takes no slot's volume of %s)"
                    .formatted(number, mount.source()));
  }

  private Optional<String> volumeObstacle(ClusterMount mount) {
    Volumes volumes = view.shared().volumes();
    VolumeId id = volumes.named(mount.source()).orElse(null);
    if (id == null) {
      return Optional.of(Volumes.notFoundMessage(view, mount));
    }
    AccessMode mode = volumes.get(id).orElseThrow().mode();
    // Find a live task whose use of the volume, by the access mode, excludes this task.
    return volumes.usersOf(id).stream()
        .sorted()
        .map(task -> view.task(task).orElseThrow().value())
        .filter(task -> task.isRunnable() && !mode.allowsSharing(mount.writes(), task.writesTo(id)))
        .findFirst()
        .map(
            task ->
                "volume %s has sharing %s, and %s uses it; %s"
                    .formatted(
                        mount.source(),
                        mode.sharing(),
                        task.slotName(),
                        OneOffNames.isOneOff(task.serviceId())
                            ? "wait for that command"
                            : "use docker exec, or scale " + task.serviceName() + " to 0"));
  }
}
