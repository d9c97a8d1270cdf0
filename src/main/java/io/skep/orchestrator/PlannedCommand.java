package io.skep.orchestrator;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;

/** A command that one of the leader's planners wants sent, with the event that caused it. */
public sealed interface PlannedCommand {
  /** Returns the log index of the event that caused the command. */
  long cause();

  default Cause recordedCause() {
    return Cause.event(cause());
  }

  /**
   * Whether the command creates an object. Such commands are sent first, so that a leader failure
   * in between leaves too many tasks rather than too few.
   */
  default boolean creates() {
    return false;
  }

  record ToTask(TaskId id, TaskCommand command, long cause) implements PlannedCommand {
    @Override
    public boolean creates() {
      return command instanceof TaskCommand.CreateTask;
    }
  }

  record ToService(ServiceId id, ServiceCommand command, long cause) implements PlannedCommand {
    /** A change by automation, such as autoscaling, is its own cause, like a user request. */
    @Override
    public Cause recordedCause() {
      return command instanceof ServiceCommand.ChangeAutomatically change
          ? Cause.command(id.value() + "-" + (change.expectedRevision() + 1), change.reason())
          : Cause.event(cause);
    }
  }

  record ToVolume(VolumeId id, VolumeCommand command, long cause) implements PlannedCommand {}

  record ToCluster(ClusterCommand command, long cause) implements PlannedCommand {}

  /** A command of a stack deployment; {@code origin} is from the request that started it. */
  record OfDeployment(DeploymentCause source, Meta origin, DeploymentAction command, long cause)
      implements PlannedCommand {
    /** Returns the command's metadata. Only forward changes are attributed to the user. */
    public Meta meta(Meta plannerMeta) {
      if (command instanceof DeploymentAction.ToDeployment) {
        return plannerMeta;
      }
      return source.rollback()
          ? new Meta(
              plannerMeta.time(),
              plannerMeta.principal(),
              source.cause(),
              null,
              plannerMeta.clockOffset())
          : new Meta(
              plannerMeta.time(),
              origin.principal(),
              source.cause(),
              origin.approved(),
              plannerMeta.clockOffset());
    }
  }
}
