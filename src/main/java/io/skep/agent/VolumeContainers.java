package io.skep.agent;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.volume.NodeVolumes;
import io.skep.agent.volume.VolumeMounts;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AssignedTask;
import java.util.function.UnaryOperator;

/** Creates the containers of tasks with cluster volumes, while the leader's permission lasts. */
record VolumeContainers(Engine engine, NodeVolumes volumes) {

  /** Creates a container whose request is completed by this function. */
  interface Creation {
    StepResult create(UnaryOperator<ContainerRequest> completion);
  }

  /**
   * Does nothing until the leader has had the volumes mounted for this task. A container that was
   * never started is replaced, as its paths may be outdated.
   *
   * @param next continues with the new container, before the volumes can be taken away
   */
  StepResult create(AssignedTask task, Creation creation, UnaryOperator<StepResult> next) {
    VolumeMounts mounts =
        volumes.starting(task).map(all -> new VolumeMounts(task.met().volumes(), all)).orElse(null);
    if (mounts == null) {
      return StepResult.NOTHING;
    }
    try {
      engine
          .inspect(task.name())
          .filter(old -> !old.started())
          .ifPresent(old -> engine.remove(old.id()));
      StepResult created = creation.create(mounts::addTo);
      if (created.statuses().getLast().state() != TaskState.READY) {
        return created;
      }
      return mounts.areIntact() ? next.apply(created) : StepResult.NOTHING;
    } finally {
      volumes.started(task.id());
    }
  }
}
