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
 * One attempt at a step of a volume.
 *
 * @param node null for the creation and the deletion
 * @param asked the node whose driver is called; null for that on the leader
 * @param epoch that of the attachment; 0 without a node
 * @param tasks for a mount, those that may start. For an unmount, those that return the volume
 *     while others on the node go on; empty if it leaves the node.
 */
public record VolumeCall(
    VolumeId volume,
    VolumeStep step,
    @Nullable NodeId node,
    @Nullable NodeId asked,
    long epoch,
    List<TaskId> tasks) {

  /** Copies the list. */
  public VolumeCall {
    tasks = List.copyOf(tasks);
  }

  /** Returns the command that records what has come of it. */
  public VolumeCommand record(VolumeEvent outcome) {
    return new VolumeCommand.RecordStep(epoch, outcome);
  }

  /** Returns the event of a failure. */
  public VolumeEvent failed(String error) {
    return new VolumeEvent.VolumeFailed(step, node, error);
  }
}
