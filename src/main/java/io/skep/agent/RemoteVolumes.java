package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import java.util.List;

/**
 * Tells the managers of volumes that look local in the spec and are not, as with an NFS volume that
 * was created beforehand. Their slot need not wait for this node. Also tells them of the {@link
 * SlotVolumes}, which no spec shows.
 */
record RemoteVolumes(Engine engine) {
  /** Returns the status of a container that has started, with such volumes. */
  TaskStatus addTo(TaskStatus status, AssignedTask task) {
    List<String> remote =
        LocalVolumes.of(task.spec()).stream()
            .filter(source -> isRemote(TaskTemplates.text(task, source)))
            .toList();
    ContainerStatus container = status.containerStatus();
    List<String> kept = new SlotVolumes(engine).of(task);
    return (remote.isEmpty() && kept.isEmpty()) || container == null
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
                kept.isEmpty() ? null : kept),
            status.portStatus());
  }

  private boolean isRemote(String volume) {
    try {
      return engine.isRemoteVolume(volume);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      return false; // The task runs all the same, and its slot stays on the safe side.
    }
  }
}
