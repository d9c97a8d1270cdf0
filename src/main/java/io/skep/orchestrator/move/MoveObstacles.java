package io.skep.orchestrator.move;

import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.data.CopyState;
import io.skep.model.data.SlotUse;
import io.skep.model.data.VolumeRecord;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds reasons why local volumes cannot move to another node. The checks run when the move is
 * planned, and again before its tasks stop. A {@link VolumeSurvey} is a node's report on its
 * volumes, whose users are containers. A {@link VolumeRecord} is the swarm's record of a volume,
 * whose users are slots (service replicas). A {@link Part} is a set of volumes that move together.
 */
final class MoveObstacles {
  private MoveObstacles() {}

  /** Returns why the volumes cannot leave; ignores stopping, moving and {@code skep run} tasks. */
  static Optional<String> ofSource(
      SwarmView view,
      NodeId node,
      VolumeSurvey source,
      Collection<String> volumes,
      Predicate<Task> movesAlong) {
    Predicate<VolumeSurvey.User> blocksMove =
        user ->
            task(view, user)
                .filter(
                    task ->
                        !task.isWanted()
                            || movesAlong.test(task)
                            || OneOffNames.isOneOff(task.serviceId()))
                .isEmpty();
    return firstObstacle(
        source,
        volumes,
        volume -> lostFiles(view, node, volume).or(() -> inUse(view, volume, blocksMove)));
  }

  /** Rejects a volume that has lost its files, because the move would deliver it empty. */
  private static Optional<String> lostFiles(
      SwarmView view, NodeId node, VolumeSurvey.Volume volume) {
    return new LocalData(view)
        .find(node, volume.name())
        .map(VolumeRecord::state)
        .filter(state -> state.isLost() || (state == CopyState.FILLED && !volume.exists()))
        .map(_ -> "has lost its files; see skep data volumes");
  }

  /** Returns why the target node cannot take the volumes of a part. Free space is not checked. */
  static Optional<String> ofTarget(SwarmView view, Part part, VolumeSurvey target) {
    return Optional.of(target.obstacle())
        .filter(why -> !why.isEmpty())
        .or(() -> nameConflict(view, part.to().id(), part.volumes()))
        .or(() -> firstObstacle(target, part.volumes(), volume -> inUse(view, volume, _ -> true)))
        .or(
            () ->
                firstObstacle(
                    target,
                    part.volumes(),
                    volume ->
                        volume.empty() || isOlderCopy(view, part, volume.name())
                            ? Optional.empty()
                            : Optional.of("exists there with other data")));
  }

  /** Returns a message if a slot, even of a removed service, owns such a volume on the node. */
  static Optional<String> nameConflict(SwarmView view, NodeId node, Collection<String> volumes) {
    LocalData data = new LocalData(view);
    return volumes.stream()
        .flatMap(name -> data.find(node, name).stream())
        .filter(record -> !data.users().isEmptyJobVolume(record))
        .flatMap(
            record ->
                data.currentUsers(record).stream()
                    .filter(
                        user ->
                            user.slot() != SlotUse.GLOBAL // not a global service
                                && (data.service(user.service()).isPresent()
                                    || data.users().mayBeRedeployed(record, user)))
                    .map(
                        user ->
                            "%s.%d has its own volume %s there"
                                .formatted(user.service(), user.slot(), record.name())))
        .min(String::compareTo);
  }

  /** Whether the target's volume is an old copy of a moving slot. The move renames such a copy. */
  private static boolean isOlderCopy(SwarmView view, Part part, String volume) {
    return new LocalData(view)
        .find(part.to().id(), volume).stream()
            .flatMap(record -> record.users().stream())
            .anyMatch(
                user ->
                    part.uses().stream()
                        .anyMatch(
                            use ->
                                use.slot() == user.slot() && use.service().equals(user.service())));
  }

  private static Optional<String> firstObstacle(
      VolumeSurvey survey,
      Collection<String> volumes,
      Function<VolumeSurvey.Volume, Optional<String>> obstacle) {
    return survey.volumes().stream()
        .filter(volume -> volumes.contains(volume.name()))
        .flatMap(
            volume ->
                (volume.obstacle().isEmpty()
                        ? obstacle.apply(volume).map(why -> " " + why)
                        : Optional.of(": " + volume.obstacle()))
                    .map(why -> "volume " + volume.name() + why).stream())
        .findFirst();
  }

  private static Optional<String> inUse(
      SwarmView view, VolumeSurvey.Volume volume, Predicate<VolumeSurvey.User> isBlocking) {
    return volume.users().stream()
        .filter(user -> user.running() && isBlocking.test(user))
        .map(
            user ->
                task(view, user)
                    .map(task -> "is in use by the service " + task.serviceName())
                    .orElse("is in use by the container " + user.container()))
        .findFirst();
  }

  private static Optional<Task> task(SwarmView view, VolumeSurvey.User user) {
    return user.task().isEmpty()
        ? Optional.empty()
        : view.task(new TaskId(user.task())).map(Versioned::value);
  }
}
