package io.skep.orchestrator.volume;

import io.skep.entity.volume.Volume;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.volume.VolumeScene.User;
import java.time.Duration;

/** Plans the status changes of tasks that wait for a cluster volume or cannot have it. */
record UserPlan(VolumeScene scene, VolumeDraft draft) {
  /**
   * How long a volume may fail on a task's node before the task is rejected, as in Swarm. The
   * restart policy then applies, and the scheduler prefers another node.
   */
  private static final Duration GIVE_UP = Duration.ofMinutes(5);

  /** Ends a task that has lost the volume, or will never get it. */
  void enforce(User user) {
    Volume volume = scene.volume();
    long cause = scene.entry().index();
    if (volume.availability().equals("drain")) {
      draft.reject(
          user,
          TaskStatus.VOLUME_DRAINED,
          "attached to volume which is being drained",
          scene.entry().desiredIndex());
    } else if (!scene.hasGrant(user) && volume.stage() != Volume.Stage.PRESENT) {
      draft.interrupt(user, "volume " + volume.name() + " was removed", cause);
    } else if (!scene.hasGrant(user) && user.hasContainer()) {
      draft.interrupt(user, "volume " + volume.name() + " was released from its node", cause);
    }
  }

  void explain(User user) {
    TaskStatus status = user.task().status();
    String why = user.waits() ? VolumeWaits.of(scene, user).orElse(null) : null;
    if (why != null
        && why.equals(status.err())
        && VolumeWaits.failsOnItsNode(scene, user)
        && draft.hasCome(user.task().updatedAt().plus(GIVE_UP))) {
      draft.reject(
          user, TaskStatus.NO_VOLUME, why.replaceFirst("^waiting for ", ""), scene.entry().index());
    } else if (why != null
        && !why.equals(status.err())
        && !draft.ends(user.id())
        && (status.err() != null
            || draft.hasCome(user.task().updatedAt().plus(VolumeDraft.PATIENCE)))) {
      draft.settle(user, user.task().state(), status.message(), why, scene.entry().index());
    }
  }
}
