package io.skep.orchestrator.volume;

import io.skep.entity.volume.Volume;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.volume.VolumeContext.VolumeTask;
import java.time.Duration;

/**
 * Plans the status changes of tasks that wait for a cluster (CSI) volume or cannot have it. A user
 * is a task that mounts the volume, and a grant is its right to do so. Each change cites its cause:
 * the log index of the volume's last change, or of its last spec change ({@code desiredIndex}).
 */
record TaskStatusPlan(VolumeContext context, VolumePlanBuilder builder) {
  /**
   * How long a volume may fail on a task's node before the task is rejected, as in Swarm. The
   * restart policy then applies, and the scheduler prefers another node.
   */
  private static final Duration FAILURE_TIMEOUT = Duration.ofMinutes(5);

  /** Ends a task that has lost the volume, or will never get it. */
  void stopIfVolumeLost(VolumeTask user) {
    Volume volume = context.volume();
    long cause = context.entry().index();
    if (volume.availability().equals("drain")) {
      builder.reject(
          user,
          TaskStatus.VOLUME_DRAINED,
          "attached to volume which is being drained",
          context.entry().desiredIndex());
    } else if (!context.hasGrant(user) && volume.stage() != Volume.Stage.PRESENT) {
      builder.stopTask(user, "volume " + volume.name() + " was removed", cause);
    } else if (!context.hasGrant(user) && user.hasContainer()) {
      builder.stopTask(user, "volume " + volume.name() + " was released from its node", cause);
    }
  }

  /** Shows why the task waits as its error; rejects it if the volume keeps failing on its node. */
  void reportWait(VolumeTask user) {
    TaskStatus status = user.task().status();
    String why = user.isWaitingForVolumes() ? VolumeWaits.of(context, user).orElse(null) : null;
    if (why != null
        && why.equals(status.err())
        && VolumeWaits.failsOnItsNode(context, user)
        && builder.isDueOrWakeAt(user.task().updatedAt().plus(FAILURE_TIMEOUT))) {
      builder.reject(
          user,
          TaskStatus.NO_VOLUME,
          why.replaceFirst("^waiting for ", ""),
          context.entry().index());
    } else if (why != null
        && !why.equals(status.err())
        && !builder.endsTask(user.id())
        && (status.err() != null
            || builder.isDueOrWakeAt(
                user.task().updatedAt().plus(VolumePlanBuilder.GRACE_PERIOD)))) {
      builder.setStatus(user, user.task().state(), status.message(), why, context.entry().index());
    }
  }
}
