package io.skep.orchestrator.volume;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.NodeId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import io.skep.state.Versioned;

/**
 * Plans the removal of a cluster (CSI) volume from nodes that no longer need it: an orderly
 * unmount, or a forced detach ("release") if the node is down or removed. The volume's "users" are
 * the tasks that were assigned it and should run, a "grant" is a task's right to use it, and the
 * "epoch" tells successive attachments apart. The "live node" of an attachment is its node unless
 * that is down, or else the same machine under a new node ID. Each command gets the log index of
 * the event that caused it.
 */
record AttachmentPlan(VolumeContext context, VolumePlanBuilder builder) {
  void plan(Attachment attachment) {
    NodeId node = attachment.node();
    long causeIndex = context.entry().index();
    if (attachment.acceptsTasks() && !isNeeded(node) && !awaitsReplacement(attachment)) {
      long lastIndex =
          attachment.grants().stream()
              .flatMap(grant -> context.view().task(grant.task()).stream())
              .mapToLong(Versioned::index)
              .reduce(causeIndex, Math::max);
      builder.add(context, new VolumeCommand.UnmountAndDetach(node, attachment.epoch()), lastIndex);
    } else if (attachment.phase() == Phase.UNMOUNTING && context.liveNodeOf(attachment).isEmpty()) {
      if (context.autoDetachTime(attachment).filter(builder::isDueOrWakeAt).isPresent()) {
        String why = context.node(node).isPresent() ? "the node is down" : "the node was removed";
        // withoutDriver is false: the CSI driver must detach the volume.
        VolumeEvent.VolumeReleased released = new VolumeEvent.VolumeReleased(node, why, false);
        builder.add(
            context, new VolumeCommand.ForceDetach(attachment.epoch(), released), causeIndex);
      }
    } else if (!attachment.mayHaveAccess()
        && context.node(node).isEmpty()
        && context.liveNodeOf(attachment).isEmpty()) {
      builder.add(context, new VolumeCommand.ForgetNode(node), causeIndex); // drops its stale mount
    }
  }

  /**
   * Whether a task on the node needs the volume. A task that may not start yet does not count if a
   * task that may start competes for the volume, or if the mount fails (somebody may have detached
   * the volume, and then only a new attachment helps).
   */
  private boolean isNeeded(NodeId node) {
    boolean contested =
        context.volume().faultOn(node).isPresent()
            || (context.volume().mode().attachesToOneNode()
                && context.users().stream().anyMatch(VolumeTask::mayStart));
    return context.users().stream()
        .anyMatch(user -> user.node().equals(node) && (user.mayStart() || !contested));
  }

  /** Whether to wait briefly for a replacement task, to avoid detaching and attaching again. */
  private boolean awaitsReplacement(Attachment attachment) {
    return context.users().isEmpty()
        && context.volume().usable()
        && context.volume().faultOn(attachment.node()).isEmpty()
        && context.node(attachment.node()).filter(it -> it.isReady() && it.isActive()).isPresent()
        && attachment.grants().stream()
            .flatMap(grant -> context.view().task(grant.task()).stream())
            .map(Versioned::value)
            .filter(
                task -> task.desired() != TaskState.REMOVE && task.state() != TaskState.COMPLETE)
            .anyMatch(
                task ->
                    !builder.isDueOrWakeAt(task.updatedAt().plus(VolumePlanBuilder.GRACE_PERIOD)));
  }
}
