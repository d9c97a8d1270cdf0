package io.skep.entity.volume;

import io.skep.model.NodeId;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/**
 * Commands to a cluster (CSI) volume. An epoch identifies one attachment to a node, so that a
 * delayed command has no effect on a later attachment.
 */
public sealed interface VolumeCommand {

  /** Creates the volume; the caller must have validated the spec. */
  record CreateVolume(VolumeSpec spec) implements VolumeCommand {}

  /**
   * Sets the availability.
   *
   * @param version the version that the client has read; the admission rules check it
   */
  record UpdateVolume(String availability, long version) implements VolumeCommand {}

  /**
   * Removes the volume.
   *
   * @param force whether to remove it even while in use; its data is then retained
   */
  record RemoveVolume(boolean force) implements VolumeCommand {}

  /** Lets a task use the volume, if its access mode allows that. */
  record GrantVolume(VolumeEvent.VolumeGranted granted) implements VolumeCommand {}

  /** Begins to unmount and detach the volume from a node. */
  record VacateVolume(NodeId node, long epoch) implements VolumeCommand {}

  /** Detaches the volume from a node without waiting for the node to confirm the unmount. */
  record ReleaseVolume(long epoch, VolumeEvent.VolumeReleased released) implements VolumeCommand {}

  /** Drops the record of a stale mount on a node that was removed. */
  record ForgetNode(NodeId node) implements VolumeCommand {}

  /** Blocks all driver calls, after a restore. */
  record SuspendVolume() implements VolumeCommand {}

  /** Unmounts and detaches the volume from nodes to which lost events may have attached it. */
  record DoubtVolume(List<Attachment.Host> suspects) implements VolumeCommand {}

  /**
   * Records the outcome of a driver call.
   *
   * @param epoch 0 for the creation and the deletion
   */
  record RecordStep(long epoch, VolumeEvent outcome) implements VolumeCommand {}
}
