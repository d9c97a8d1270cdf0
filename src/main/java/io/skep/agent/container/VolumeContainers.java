package io.skep.agent.container;

import io.skep.agent.engine.ContainerRequest;
import io.skep.agent.engine.Engine;
import io.skep.agent.volume.NodeVolumes;
import io.skep.agent.volume.VolumeMounts;
import io.skep.model.spec.TaskState;
import io.skep.protocol.AssignedTask;
import java.util.function.UnaryOperator;

/**
 * Creates the containers of tasks with cluster (CSI) volumes. That is allowed only for a short time
 * after the leader has ordered the volumes mounted here, because they may move to another node.
 */
record VolumeContainers(Engine engine, NodeVolumes volumes) {

  interface ContainerCreator {
    StepResult create(UnaryOperator<ContainerRequest> addMounts);
  }

  /**
   * Creates the container; does nothing until the leader has ordered this task's volumes mounted.
   * An existing container that was never started is replaced, because its paths may be outdated.
   *
   * @param next the step to run on the new container, before the volumes can be unmounted
   */
  StepResult create(AssignedTask task, ContainerCreator creator, UnaryOperator<StepResult> next) {
    // beginStart keeps the volumes mounted until endStart; it is empty outside the allowed time.
    VolumeMounts mounts =
        volumes
            .beginStart(task)
            .map(mounted -> new VolumeMounts(task.dependencies().volumes(), mounted))
            .orElse(null);
    if (mounts == null) {
      return StepResult.UNCHANGED;
    }
    try {
      engine
          .inspect(task.name())
          .filter(old -> !old.wasStarted())
          .ifPresent(old -> engine.remove(old.id()));
      StepResult created = creator.create(mounts::addTo);
      if (created.statuses().getLast().state() != TaskState.READY) {
        return created;
      }
      return mounts.areAllMounted() ? next.apply(created) : StepResult.UNCHANGED;
    } finally {
      volumes.endStart(task.id());
    }
  }
}
