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
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import io.skep.scheduler.VolumeYielding;
import java.util.List;
import java.util.Optional;

/**
 * Plans the grants of a cluster (CSI) volume: a grant permits one task (a "user" of the volume) to
 * use it. If other tasks block a grant and would not stop otherwise, stops either them or the
 * waiting task. The last argument of the builder's methods is the log index of the causing event.
 */
record GrantPlan(VolumeContext context, VolumePlanBuilder builder) {
  void plan() {
    List<VolumeTask> startable =
        context.users().stream()
            .filter(
                user -> user.mayStart() && !context.hasGrant(user) && !builder.endsTask(user.id()))
            .filter(user -> !context.isDownOrRemoved(user.node()))
            .toList();
    if (startable.isEmpty() || !context.volume().usable()) {
      return;
    }
    // A force-removed volume with the same data must first be detached everywhere (null: any node).
    VolumeContext forceRemoved = context.attachedPredecessor(null).orElse(null);
    if (forceRemoved != null) {
      startable.forEach(
          user -> stopUsersOfRemoved(forceRemoved, user, user.task().writesTo(context.id())));
      return;
    }
    VolumeDecider decider = new VolumeDecider(context.id().value());
    Meta meta =
        new Meta(builder.now(), Principal.system("volumes"), Cause.event(context.entry().index()));
    Volume volume = context.volume();
    for (VolumeTask user : startable) {
      VolumeEvent.VolumeGranted granted = grantEvent(user).orElse(null);
      if (granted == null || context.attachedPredecessor(user.node()).isPresent()) {
        continue;
      }
      Optional<Attachment> obstacle =
          volume.conflictingAttachment(granted.host(), granted.grant().writes());
      obstacle.ifPresent(blocking -> resolveConflict(user, blocking));
      if (obstacle.isEmpty()) {
        builder.add(
            context,
            new VolumeCommand.GrantVolume(granted),
            Math.max(user.entry().desiredIndex(), context.entry().index()));
        volume = decider.apply(volume, granted, meta); // the next task's check must see this grant
      }
    }
  }

  /**
   * Stops the tasks that still use a force-removed volume of the same name, so that their
   * replacements get the new volume. Spares tasks of other services that could not share it.
   */
  private void stopUsersOfRemoved(VolumeContext forceRemoved, VolumeTask user, boolean writes) {
    for (VolumeTask holder : forceRemoved.users()) {
      if (holder.task().serviceId().equals(user.task().serviceId())
          || forceRemoved
              .volume()
              .mode()
              .allowsSharing(writes, holder.task().writesTo(forceRemoved.id()))) {
        builder.stopTask(
            holder,
            "volume " + forceRemoved.volume().name() + " was created again",
            user.entry().index());
      }
    }
  }

  private Optional<VolumeEvent.VolumeGranted> grantEvent(VolumeTask user) {
    Task task = user.task();
    // A replica that picked the volume from a volume group is its "keeper", and gets it again.
    Keeper keeper =
        task.volumes().stream()
            .filter(each -> each.id().equals(context.id()))
            .filter(each -> !each.source().equals(context.volume().name()))
            .findFirst()
            .flatMap(
                each ->
                    context.view().shared().volumes().slotKey(context.view(), task, each.target()))
            .orElse(null);
    Grant grant = new Grant(user.id(), task.slotName(), task.writesTo(context.id()));
    return context
        .host(user.node())
        .map(host -> new VolumeEvent.VolumeGranted(host, grant, keeper));
  }

  /**
   * Ends a wait for the tasks that hold the volume. Stops these holders if all must leave their
   * node anyway or can follow the waiting task; otherwise stops that task, to be rescheduled.
   */
  private void resolveConflict(VolumeTask user, Attachment blocking) {
    AccessMode mode = context.volume().mode();
    boolean elsewhere = mode.attachesToOneNode() && !blocking.node().equals(user.node());
    boolean writes = user.task().writesTo(context.id());
    List<VolumeTask> holders =
        context.users().stream()
            .filter(other -> other.node().equals(blocking.node()) && context.hasGrant(other))
            .filter(
                other ->
                    elsewhere || !mode.allowsSharing(writes, other.task().writesTo(context.id())))
            .toList();
    Node node = context.node(blocking.node()).orElse(null);
    if (holders.isEmpty() || node == null || node.isDown() || node.isLeaving()) {
      return;
    }
    String name = context.volume().name();
    if (elsewhere
        && holders.stream()
            .allMatch(
                it ->
                    VolumeYielding.shouldYield(
                        context.view(), it.task(), user.task(), it.node(), user.node()))) {
      holders.forEach(
          holder ->
              builder.stopTask(
                  holder, "volume " + name + " moves to another node", user.entry().index()));
    } else {
      String holder = holders.getFirst().task().slotName();
      builder.stopTask(user, "volume " + name + " is in use by " + holder, context.entry().index());
    }
  }
}
