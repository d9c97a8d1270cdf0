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

  /** Sets the availability. The version is the one the client has read; it is checked earlier. */
  record UpdateVolume(String availability, long version) implements VolumeCommand {}

  /** Removes the volume. With {@code force}, even while in use; its data is then retained. */
  record RemoveVolume(boolean force) implements VolumeCommand {}

  /** Lets a task use the volume, if its access mode allows that. */
  record GrantVolume(VolumeEvent.VolumeGranted granted) implements VolumeCommand {}

  /** Begins to unmount and detach the volume from a node. */
  record UnmountAndDetach(NodeId node, long epoch) implements VolumeCommand {}

  /** Detaches it without the node's confirmation of the unmount; the event gives the reason. */
  record ForceDetach(long epoch, VolumeEvent.VolumeReleased released) implements VolumeCommand {}

  /** Drops the record of a stale mount on a node that was removed. */
  record ForgetNode(NodeId node) implements VolumeCommand {}

  /** Blocks all calls of the CSI driver, after the swarm was restored from a backup. */
  record SuspendVolume() implements VolumeCommand {}

  /** Unmounts and detaches it from hosts to which events that the log lost may have attached it. */
  record DetachFromHosts(List<Attachment.Host> hosts) implements VolumeCommand {}

  /** Records the outcome of a driver call. The epoch is 0 for the creation and the deletion. */
  record RecordDriverCall(long epoch, VolumeEvent outcome) implements VolumeCommand {}
}
