package io.skep.orchestrator.move;

import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
import io.skep.model.SlotData;
import io.skep.model.SlotData.Home;
import io.skep.model.TaskId;
import io.skep.model.inventory.VolumeSurvey;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds what keeps volumes from moving. It is asked for the plan, and again before tasks stop. */
final class MoveObstacles {
  private MoveObstacles() {}

  /**
   * Returns why the volumes cannot leave their node.
   *
   * @param moves whether a task's slot goes with them
   */
  static Optional<String> ofSource(
      SwarmView view, VolumeSurvey source, Collection<String> volumes, Predicate<Task> moves) {
    Predicate<VolumeSurvey.User> stays =
        user ->
            task(view, user)
                .filter(task -> !task.isWanted() || moves.test(task) || OneOff.is(task.serviceId()))
                .isEmpty();
    return first(source, volumes, volume -> inUse(view, volume, stays));
  }

  /** Returns why a node cannot take the volumes of a part, whatever their size. */
  static Optional<String> ofTarget(SwarmView view, Part part, VolumeSurvey target) {
    return Optional.of(target.obstacle())
        .filter(why -> !why.isEmpty())
        .or(() -> ofHomes(view, part.to().id(), part.volumes()))
        .or(() -> first(target, part.volumes(), volume -> inUse(view, volume, _ -> true)))
        .or(
            () ->
                first(
                    target,
                    part.volumes(),
                    volume ->
                        volume.empty() || isOlderCopy(view, part, volume.name())
                            ? Optional.empty()
                            : Optional.of("exists there with other data")));
  }

  /** Returns a slot that has its own data under one of these names on a node. */
  static Optional<String> ofHomes(SwarmView view, NodeId node, Collection<String> volumes) {
    List<String> found = new ArrayList<>();
    view.shared()
        .homes()
        .services()
        .forEach(
            (service, slots) ->
                slots.forEach(
                    (slot, data) ->
                        data.homes().stream()
                            .filter(home -> home.node().equals(node) && !home.isNamed())
                            .filter(home -> volumes.contains(home.volume()))
                            .filter(_ -> view.serviceNamed(service).isPresent())
                            .forEach(
                                home ->
                                    found.add(
                                        "%s.%d has its own volume %s there"
                                            .formatted(service, slot, home.volume())))));
    return found.stream().min(String::compareTo);
  }

  /** Whether a slot has left this volume on the new node once. That copy is set aside. */
  private static boolean isOlderCopy(SwarmView view, Part part, String volume) {
    return part.uses().stream()
        .filter(use -> use.volume().equals(volume))
        .flatMap(
            use ->
                view
                    .shared()
                    .homes()
                    .of(use.service())
                    .getOrDefault(use.slot(), SlotData.NONE)
                    .of(List.of(use.source()))
                    .stream())
        .map(Home::earlier)
        .anyMatch(nodes -> nodes.contains(part.to().id()));
  }

  private static Optional<String> first(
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
      SwarmView view, VolumeSurvey.Volume volume, Predicate<VolumeSurvey.User> counts) {
    return volume.users().stream()
        .filter(user -> user.running() && counts.test(user))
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
