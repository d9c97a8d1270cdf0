package io.skep.entity.volume;

import io.skep.model.NodeId;
import io.skep.model.volume.VolumeSpec;
import java.util.List;

/**
 * Commands to a cluster volume. One with an epoch concerns that attachment only, so a late one has
 * no effect.
 */
public sealed interface VolumeCommand {

  /** Creates the volume; its spec must be validated before. */
  record CreateVolume(VolumeSpec spec) implements VolumeCommand {}

  /**
   * Sets the availability.
   *
   * @param version the one that the client has read; the admission rules check it
   */
  record UpdateVolume(String availability, long version) implements VolumeCommand {}

  /**
   * Removes the volume.
   *
   * @param force whether to keep its data, and not to wait until it is unused
   */
  record RemoveVolume(boolean force) implements VolumeCommand {}

  /** Lets a task use the volume, if its access mode allows that. */
  record GrantVolume(VolumeEvent.VolumeGranted granted) implements VolumeCommand {}

  /** Begins to take the volume from a node. */
  record VacateVolume(NodeId node, long epoch) implements VolumeCommand {}

  /** Takes the volume from a node that cannot confirm that. */
  record ReleaseVolume(long epoch, VolumeEvent.VolumeReleased released) implements VolumeCommand {}

  /** Gives up the dead mount of a node that was removed. */
  record ForgetNode(NodeId node) implements VolumeCommand {}

  /** Stops all calls of the driver, after a restore. */
  record SuspendVolume() implements VolumeCommand {}

  /** Takes the volume from nodes that lost events may have given it to. */
  record DoubtVolume(List<Attachment.Host> suspects) implements VolumeCommand {}

  /**
   * Records what has come of a step.
   *
   * @param epoch 0 for the creation and the deletion
   */
  record RecordStep(long epoch, VolumeEvent outcome) implements VolumeCommand {}
}
