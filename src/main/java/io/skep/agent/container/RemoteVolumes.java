package io.skep.agent.container;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import java.util.List;

/**
 * Adds facts about volumes that no spec shows to a task's status, for the managers: which volumes
 * look local but are remote, such as an NFS volume that was created beforehand, so that the task is
 * not tied to this node; and the names of its anonymous volumes ({@link SlotVolumes}).
 */
record RemoteVolumes(Engine engine) {
  /** Returns the status of a started container, with its remote and anonymous volumes added. */
  TaskStatus addVolumesTo(TaskStatus status, AssignedTask task) {
    List<String> remote =
        LocalVolumes.writable(task.spec()).stream()
            .filter(source -> isRemote(TaskTemplates.expandText(task, source)))
            .toList();
    ContainerStatus container = status.containerStatus();
    List<String> anonymous = new SlotVolumes(engine).volumeNames(task);
    return (remote.isEmpty() && anonymous.isEmpty()) || container == null
        ? status
        : new TaskStatus(
            status.timestamp(),
            status.state(),
            status.message(),
            status.err(),
            new ContainerStatus(
                container.containerId(),
                container.pid(),
                container.exitCode(),
                remote.isEmpty() ? null : remote,
                anonymous.isEmpty() ? null : anonymous),
            status.portStatus());
  }

  private boolean isRemote(String volume) {
    try {
      return engine.isRemoteVolume(volume);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      // Assume local, the safe choice: the task still runs, and stays tied to this node.
      return false;
    }
  }
}
