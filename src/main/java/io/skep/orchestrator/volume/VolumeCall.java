package io.skep.orchestrator.volume;

import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeEvent;
import io.skep.entity.volume.VolumeStep;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One call to the driver of a cluster volume, such as create, attach or mount.
 *
 * @param node the node of the attachment; null for create and delete
 * @param asked the node whose driver is called; null for the driver on the leader
 * @param epoch the number that identifies the attachment; 0 if there is no node
 * @param tasks for a mount, the tasks that may start. For an unmount, the tasks that release the
 *     volume while others on the node keep it; empty if the volume leaves the node.
 */
public record VolumeCall(
    VolumeId volume,
    VolumeStep step,
    @Nullable NodeId node,
    @Nullable NodeId asked,
    long epoch,
    List<TaskId> tasks) {

  public VolumeCall {
    tasks = List.copyOf(tasks);
  }

  /** Returns the command that records the outcome of the call. */
  public VolumeCommand recordCommand(VolumeEvent outcome) {
    return new VolumeCommand.RecordDriverCall(epoch, outcome);
  }

  public VolumeEvent failureEvent(String error) {
    return new VolumeEvent.VolumeFailed(step, node, error);
  }
}
