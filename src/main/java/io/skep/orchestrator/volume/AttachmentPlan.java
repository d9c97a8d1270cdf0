package io.skep.orchestrator.volume;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.model.NodeId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.volume.VolumeScene.User;
import io.skep.state.Versioned;

/**
 * Plans the removal of a cluster volume from nodes that no longer need it: an orderly unmount, or a
 * forced release if the node is down or removed.
 */
record AttachmentPlan(VolumeScene scene, VolumeDraft draft) {
  void tend(Attachment attachment) {
    NodeId node = attachment.node();
    long cause = scene.entry().index();
    if (attachment.takesTasks() && !isNeeded(node) && !awaitsSuccessor(attachment)) {
      long last =
          attachment.grants().stream()
              .flatMap(grant -> scene.view().task(grant.task()).stream())
              .mapToLong(Versioned::index)
              .reduce(cause, Math::max);
      draft.order(scene, new VolumeCommand.VacateVolume(node, attachment.epoch()), last);
    } else if (attachment.phase() == Phase.UNMOUNTING && scene.speaker(attachment).isEmpty()) {
      if (scene.releaseAt(attachment).filter(draft::hasCome).isPresent()) {
        String why = scene.node(node).isPresent() ? "the node is down" : "the node was removed";
        VolumeEvent.VolumeReleased released = new VolumeEvent.VolumeReleased(node, why, false);
        draft.order(scene, new VolumeCommand.ReleaseVolume(attachment.epoch(), released), cause);
      }
    } else if (!attachment.counts()
        && scene.node(node).isEmpty()
        && scene.speaker(attachment).isEmpty()) {
      draft.order(scene, new VolumeCommand.ForgetNode(node), cause);
    }
  }

  /**
   * Whether a task on the node needs the volume. A task that may not start yet does not count if a
   * task that may start competes for the volume, or if the mount fails (somebody may have detached
   * the volume, and then only a new attachment helps).
   */
  private boolean isNeeded(NodeId node) {
    boolean contested =
        scene.volume().faultOn(node).isPresent()
            || (scene.volume().mode().onOneNode() && scene.users().stream().anyMatch(User::isDue));
    return scene.users().stream()
        .anyMatch(user -> user.node().equals(node) && (user.isDue() || !contested));
  }

  /** Whether to wait briefly for a replacement task, to avoid detaching and attaching again. */
  private boolean awaitsSuccessor(Attachment attachment) {
    return scene.users().isEmpty()
        && scene.volume().usable()
        && scene.volume().faultOn(attachment.node()).isEmpty()
        && scene.node(attachment.node()).filter(it -> it.isReady() && it.isActive()).isPresent()
        && attachment.grants().stream()
            .flatMap(grant -> scene.view().task(grant.task()).stream())
            .map(Versioned::value)
            .filter(
                task -> task.desired() != TaskState.REMOVE && task.state() != TaskState.COMPLETE)
            .anyMatch(task -> !draft.hasCome(task.updatedAt().plus(VolumeDraft.PATIENCE)));
  }
}
