package io.skep.orchestrator.volume;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeStep;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;

/**
 * Derives from a cluster volume's state which calls to its CSI driver are due. An attachment ties
 * the volume to one node, and is numbered by its epoch. A grant is a task's right to use the
 * volume, and users are the tasks that need it. FENCING detaches without a confirmed unmount.
 */
public final class VolumeCalls {
  private VolumeCalls() {}

  /** Returns the due calls: at most one per node, and one for the volume itself. */
  public static List<VolumeCall> due(SwarmView view, VolumeId id) {
    VolumeContext context = VolumeContext.of(view, id).orElse(null);
    // Suspended: after a restore from a backup.
    if (context == null || context.volume().suspended()) {
      return List.of();
    }
    Volume volume = context.volume();
    if (volume.info() == null) { // The driver has not created it yet.
      return List.of(new VolumeCall(id, VolumeStep.CREATE, null, null, 0, List.of()));
    }
    // A force-removed volume with the same data must first be detached everywhere (null: any node).
    if (volume.stage() == Volume.Stage.DELETING && context.attachedPredecessor(null).isEmpty()) {
      return List.of(new VolumeCall(id, VolumeStep.DELETE, null, null, 0, List.of()));
    }
    return volume.attachments().stream().flatMap(each -> due(context, each).stream()).toList();
  }

  private static Optional<VolumeCall> due(VolumeContext context, Attachment attachment) {
    return switch (attachment.phase()) {
      case ATTACHING -> call(context, attachment, VolumeStep.ATTACH, List.of());
      case ATTACHED, MOUNTED ->
          context.isDownOrRemoved(attachment.node())
              ? Optional.empty()
              : mountOrUnmount(context, attachment);
      case UNMOUNTING, LEFT_OVER -> // LEFT_OVER: detached, but with a stale mount
          context.isDownOrRemoved(attachment.node())
                  || attachment.grants().stream().allMatch(context::hasEnded)
              ? call(context, attachment, VolumeStep.UNMOUNT, List.of())
              : Optional.empty();
      case DETACHING, FENCING -> call(context, attachment, VolumeStep.DETACH, List.of());
    };
  }

  /**
   * The node mounts again for each task that is about to start, because the mount may be lost, and
   * because each mount permits tasks to start for only a few seconds.
   */
  private static Optional<VolumeCall> mountOrUnmount(VolumeContext context, Attachment attachment) {
    List<VolumeTask> unstarted =
        context.users().stream()
            .filter(user -> attachment.hasGrantFor(user.id()) && !user.hasContainer())
            .toList();
    boolean needsFirstMount = attachment.phase() == Phase.ATTACHED && !unstarted.isEmpty();
    if (needsFirstMount
        || unstarted.stream()
            .anyMatch(user -> user.isWaitingForVolumes() && areAllVolumesMounted(context, user))) {
      return call(
          context, attachment, VolumeStep.MOUNT, unstarted.stream().map(VolumeTask::id).toList());
    }
    // An ended task keeps its grant until another task needs the volume, because the grant shows
    // which task's replacement to wait for.
    List<TaskId> ended =
        attachment.grants().stream()
            .filter(grant -> context.hasEnded(grant) && !context.users().isEmpty())
            .map(Grant::task)
            .toList();
    return ended.isEmpty()
        ? Optional.empty()
        : call(context, attachment, VolumeStep.UNMOUNT, ended);
  }

  private static boolean areAllVolumesMounted(VolumeContext context, VolumeTask user) {
    return user.task().volumes().stream()
        .allMatch(
            each ->
                context
                    .view()
                    .shared()
                    .volumes()
                    .get(each.id())
                    .flatMap(volume -> volume.attachmentOn(user.node()))
                    .filter(it -> it.phase() == Phase.MOUNTED && it.hasGrantFor(user.id()))
                    .isPresent());
  }

  private static Optional<VolumeCall> call(
      VolumeContext context, Attachment attachment, VolumeStep step, List<TaskId> tasks) {
    NodeId node = attachment.node();
    return step == VolumeStep.MOUNT || step == VolumeStep.UNMOUNT
        ? context
            .liveNodeOf(attachment)
            .map(
                calledNode ->
                    new VolumeCall(context.id(), step, node, calledNode, attachment.epoch(), tasks))
        : Optional.of(new VolumeCall(context.id(), step, node, null, attachment.epoch(), tasks));
  }
}
