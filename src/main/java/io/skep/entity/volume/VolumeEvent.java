package io.skep.entity.volume;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.volume.VolumeInfo;
import io.skep.model.volume.VolumeSpec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Events of a cluster (CSI) volume. The "driver" is its CSI plugin. */
public sealed interface VolumeEvent {
  /** A user requested the volume. */
  record VolumeCreated(VolumeSpec spec) implements VolumeEvent {}

  /** The driver created the volume. {@code detaches}: the driver can cut a node off from it. */
  record VolumeProvisioned(VolumeInfo info, boolean detaches) implements VolumeEvent {}

  /** A user set the availability, which also ends a {@link VolumeSuspended suspension}. */
  record VolumeUpdated(String availability) implements VolumeEvent {}

  /**
   * A task was granted use of the volume; a node's first grant begins an attachment. {@code keeper}
   * is the task's replica if it picked the volume from a group, so that it gets the volume again.
   */
  record VolumeGranted(
      Attachment.Host host,
      Grant grant,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Keeper keeper)
      implements VolumeEvent {}

  /** The driver attached the volume to the node, and returned this publish context. */
  record VolumeAttached(NodeId node, Map<String, String> context) implements VolumeEvent {
    public VolumeAttached {
      context = Immutable.sortedOrEmpty(context);
    }
  }

  /** The driver mounted the volume on the node. */
  record VolumeMounted(NodeId node) implements VolumeEvent {}

  /** The node confirmed that these tasks no longer use the volume; other tasks there still do. */
  record VolumeReturned(NodeId node, List<TaskId> tasks) implements VolumeEvent {
    public VolumeReturned {
      tasks = List.copyOf(tasks);
    }
  }

  /** No task that should run on the node needs the volume any more. */
  record VolumeVacated(NodeId node) implements VolumeEvent {}

  /** The node confirmed that no container uses the volume, and that it is not mounted. */
  record VolumeUnmounted(NodeId node) implements VolumeEvent {}

  /**
   * The volume is forcibly taken from the node, which has not confirmed the unmount. With {@code
   * withoutDriver}, a user declared it detached, so the driver is not called.
   */
  record VolumeReleased(NodeId node, String reason, boolean withoutDriver) implements VolumeEvent {}

  /** The driver detached the volume from the node. */
  record VolumeDetached(NodeId node) implements VolumeEvent {}

  /** A node with a stale mount of the volume left the swarm. */
  record VolumeNodeGone(NodeId node) implements VolumeEvent {}

  /** A driver call failed with a new error. The node is null for creation and deletion. */
  record VolumeFailed(
      VolumeStep step,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NodeId node,
      String error)
      implements VolumeEvent {}

  /** After a restore from backup, the old swarm may still use the volume. Cancels a deletion. */
  record VolumeSuspended() implements VolumeEvent {}

  /**
   * The log may have lost its newest events, so the volume is also detached from {@code suspects},
   * the nodes to which those events may have attached it.
   */
  record VolumeDoubted(List<Attachment.Host> suspects) implements VolumeEvent {
    public VolumeDoubted {
      suspects = List.copyOf(suspects);
    }
  }

  /** A user requested that the volume's data be destroyed. */
  record VolumeDeleting() implements VolumeEvent {}

  /** A user removed the volume by force while it was attached. */
  record VolumeForgotten() implements VolumeEvent {}

  /** The volume was removed; {@code destroyed} if the driver has deleted its data. */
  record VolumeRemoved(boolean destroyed) implements VolumeEvent {}
}
