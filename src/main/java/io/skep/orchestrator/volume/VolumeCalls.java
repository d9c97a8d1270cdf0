package io.skep.orchestrator.volume;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Attachment.Phase;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeStep;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.orchestrator.volume.VolumeScene.User;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;

/** Derives from a cluster volume's state which calls to its driver are due. */
public final class VolumeCalls {
  private VolumeCalls() {}

  /** Returns the due calls: at most one per node, and one for the volume itself. */
  public static List<VolumeCall> due(SwarmView view, VolumeId id) {
    VolumeScene scene = VolumeScene.of(view, id).orElse(null);
    if (scene == null || scene.volume().suspended()) {
      return List.of();
    }
    Volume volume = scene.volume();
    if (volume.info() == null) {
      return List.of(new VolumeCall(id, VolumeStep.CREATE, null, null, 0, List.of()));
    }
    if (volume.stage() == Volume.Stage.DELETING && scene.twin(null).isEmpty()) {
      return List.of(new VolumeCall(id, VolumeStep.DELETE, null, null, 0, List.of()));
    }
    return volume.attachments().stream().flatMap(each -> due(scene, each).stream()).toList();
  }

  private static Optional<VolumeCall> due(VolumeScene scene, Attachment attachment) {
    return switch (attachment.phase()) {
      case ATTACHING -> call(scene, attachment, VolumeStep.ATTACH, List.of());
      case ATTACHED, MOUNTED ->
          scene.isLost(attachment.node()) ? Optional.empty() : inUse(scene, attachment);
      case UNMOUNTING, LEFT_OVER ->
          scene.isLost(attachment.node()) || attachment.grants().stream().allMatch(scene::hasEnded)
              ? call(scene, attachment, VolumeStep.UNMOUNT, List.of())
              : Optional.empty();
      case DETACHING, FENCING -> call(scene, attachment, VolumeStep.DETACH, List.of());
    };
  }

  /**
   * Returns the mount or unmount that is due on an attached volume. The node mounts again for each
   * task that is about to start, because the mount may be lost, and because the permission to start
   * that comes with a mount lasts only seconds.
   */
  private static Optional<VolumeCall> inUse(VolumeScene scene, Attachment attachment) {
    List<User> unstarted =
        scene.users().stream()
            .filter(user -> attachment.serves(user.id()) && !user.hasContainer())
            .toList();
    boolean first = attachment.phase() == Phase.ATTACHED && !unstarted.isEmpty();
    if (first || unstarted.stream().anyMatch(user -> user.waits() && hasAll(scene, user))) {
      return call(scene, attachment, VolumeStep.MOUNT, unstarted.stream().map(User::id).toList());
    }
    // An ended task keeps its grant (its right to use the volume) until another task needs the
    // volume, because the grant shows which task's replacement to wait for.
    List<TaskId> ended =
        attachment.grants().stream()
            .filter(grant -> scene.hasEnded(grant) && !scene.users().isEmpty())
            .map(Grant::task)
            .toList();
    return ended.isEmpty() ? Optional.empty() : call(scene, attachment, VolumeStep.UNMOUNT, ended);
  }

  private static boolean hasAll(VolumeScene scene, User user) {
    return user.task().volumes().stream()
        .allMatch(
            each ->
                scene
                    .view()
                    .shared()
                    .volumes()
                    .get(each.id())
                    .flatMap(volume -> volume.on(user.node()))
                    .filter(it -> it.phase() == Phase.MOUNTED && it.serves(user.id()))
                    .isPresent());
  }

  private static Optional<VolumeCall> call(
      VolumeScene scene, Attachment attachment, VolumeStep step, List<TaskId> tasks) {
    NodeId node = attachment.node();
    return step == VolumeStep.MOUNT || step == VolumeStep.UNMOUNT
        ? scene
            .speaker(attachment)
            .map(asked -> new VolumeCall(scene.id(), step, node, asked, attachment.epoch(), tasks))
        : Optional.of(new VolumeCall(scene.id(), step, node, null, attachment.epoch(), tasks));
  }
}
