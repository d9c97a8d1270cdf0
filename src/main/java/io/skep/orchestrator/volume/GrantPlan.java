package io.skep.orchestrator.volume;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Keeper;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeDecider;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.volume.AccessMode;
import io.skep.orchestrator.volume.VolumeScene.User;
import io.skep.scheduler.VolumeMoves;
import java.util.List;
import java.util.Optional;

/**
 * Plans the grants of a cluster volume: a grant permits one task to use the volume. If tasks that
 * nothing else would stop block a grant, stops either them or the waiting task.
 */
record GrantPlan(VolumeScene scene, VolumeDraft draft) {
  void grant() {
    List<User> due =
        scene.users().stream()
            .filter(user -> user.isDue() && !scene.hasGrant(user) && !draft.ends(user.id()))
            .filter(user -> !scene.isLost(user.node()))
            .toList();
    if (due.isEmpty() || !scene.volume().usable()) {
      return;
    }
    VolumeScene twin = scene.twin(null).orElse(null);
    if (twin != null) {
      due.forEach(user -> makeWay(twin, user, user.task().writesTo(scene.id())));
      return;
    }
    VolumeDecider decider = new VolumeDecider(scene.id().value());
    Meta meta =
        new Meta(draft.now(), Principal.system("volumes"), Cause.event(scene.entry().index()));
    Volume volume = scene.volume();
    for (User user : due) {
      VolumeEvent.VolumeGranted granted = granted(user).orElse(null);
      if (granted == null || scene.twin(user.node()).isPresent()) {
        continue;
      }
      Optional<Attachment> obstacle = volume.inTheWay(granted.host(), granted.grant().writes());
      obstacle.ifPresent(held -> resolve(user, held));
      if (obstacle.isEmpty()) {
        draft.order(
            scene,
            new VolumeCommand.GrantVolume(granted),
            Math.max(user.entry().desiredIndex(), scene.entry().index()));
        volume = decider.apply(volume, granted, meta);
      }
    }
  }

  /**
   * Stops the tasks that still use a force-removed volume of the same name, so that their
   * replacements get the new volume. Spares tasks of other services that could not share it.
   */
  private void makeWay(VolumeScene twin, User user, boolean writes) {
    for (User holder : twin.users()) {
      if (holder.task().serviceId().equals(user.task().serviceId())
          || twin.volume().mode().allows(writes, holder.task().writesTo(twin.id()))) {
        draft.interrupt(
            holder, "volume " + twin.volume().name() + " was created again", user.entry().index());
      }
    }
  }

  private Optional<VolumeEvent.VolumeGranted> granted(User user) {
    Task task = user.task();
    Keeper keeper =
        task.volumes().stream()
            .filter(each -> each.id().equals(scene.id()))
            .filter(each -> !each.source().equals(scene.volume().name()))
            .findFirst()
            .flatMap(
                each -> scene.view().shared().volumes().keeper(scene.view(), task, each.target()))
            .orElse(null);
    Grant grant = new Grant(user.id(), task.slotName(), task.writesTo(scene.id()));
    return scene.host(user.node()).map(host -> new VolumeEvent.VolumeGranted(host, grant, keeper));
  }

  /**
   * Breaks a wait for tasks that hold the volume. Stops the holders if all must leave their node
   * anyway or can follow the waiting task. Otherwise stops the waiting task, to be rescheduled.
   */
  private void resolve(User user, Attachment held) {
    AccessMode mode = scene.volume().mode();
    boolean elsewhere = mode.onOneNode() && !held.node().equals(user.node());
    boolean writes = user.task().writesTo(scene.id());
    List<User> holders =
        scene.users().stream()
            .filter(other -> other.node().equals(held.node()) && scene.hasGrant(other))
            .filter(other -> elsewhere || !mode.allows(writes, other.task().writesTo(scene.id())))
            .toList();
    Node node = scene.node(held.node()).orElse(null);
    if (holders.isEmpty() || node == null || node.isDown() || node.isLeaving()) {
      return;
    }
    String name = scene.volume().name();
    if (elsewhere
        && holders.stream()
            .allMatch(
                it ->
                    VolumeMoves.makesWay(
                        scene.view(), it.task(), user.task(), it.node(), user.node()))) {
      holders.forEach(
          holder ->
              draft.interrupt(
                  holder, "volume " + name + " moves to another node", user.entry().index()));
    } else {
      String holder = holders.getFirst().task().slotName();
      draft.interrupt(user, "volume " + name + " is in use by " + holder, scene.entry().index());
    }
  }
}
