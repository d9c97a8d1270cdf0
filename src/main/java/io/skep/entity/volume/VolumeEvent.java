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

/** Events of a cluster volume. */
public sealed interface VolumeEvent {
  /** A user has asked for the volume. */
  record VolumeCreated(VolumeSpec spec) implements VolumeEvent {}

  /**
   * The driver has created it.
   *
   * @param detaches whether the driver can cut a node off from it
   */
  record VolumeProvisioned(VolumeInfo info, boolean detaches) implements VolumeEvent {}

  /** A user has set its availability, which also ends a suspension. */
  record VolumeUpdated(String availability) implements VolumeEvent {}

  /**
   * A task may use it. The first such task of a node begins an attachment.
   *
   * @param keeper the task's slot, if it has taken the volume from a group
   */
  record VolumeGranted(
      Attachment.Host host,
      Grant grant,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Keeper keeper)
      implements VolumeEvent {}

  /** The driver has attached it to the node. */
  record VolumeAttached(NodeId node, Map<String, String> context) implements VolumeEvent {
    /** Copies the map. */
    public VolumeAttached {
      context = Immutable.sortedOrEmpty(context);
    }
  }

  /** The driver has mounted it on the node. */
  record VolumeMounted(NodeId node) implements VolumeEvent {}

  /** The node has confirmed that these tasks use it no more; others there still do. */
  record VolumeReturned(NodeId node, List<TaskId> tasks) implements VolumeEvent {
    /** Copies the list. */
    public VolumeReturned {
      tasks = List.copyOf(tasks);
    }
  }

  /** No task that should run on the node needs it. */
  record VolumeVacated(NodeId node) implements VolumeEvent {}

  /** The node has confirmed that no container uses it, and that it is not mounted. */
  record VolumeUnmounted(NodeId node) implements VolumeEvent {}

  /**
   * It leaves the node without such a confirmation.
   *
   * @param withoutDriver whether it also counts as detached, by the word of a user
   */
  record VolumeReleased(NodeId node, String reason, boolean withoutDriver) implements VolumeEvent {}

  /** The driver has detached it from the node. */
  record VolumeDetached(NodeId node) implements VolumeEvent {}

  /** A node that had a dead mount of it has left the swarm. */
  record VolumeNodeGone(NodeId node) implements VolumeEvent {}

  /**
   * A step has failed with an error that it has not had before.
   *
   * @param node null for the creation and the deletion
   */
  record VolumeFailed(
      VolumeStep step,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NodeId node,
      String error)
      implements VolumeEvent {}

  /** The swarm was restored, and the old one may still use it. A deletion is called off. */
  record VolumeSuspended() implements VolumeEvent {}

  /**
   * The log may have lost its end, so the volume is taken from further nodes as well.
   *
   * @param suspects those to which the lost events may have attached it
   */
  record VolumeDoubted(List<Attachment.Host> suspects) implements VolumeEvent {
    /** Copies the list. */
    public VolumeDoubted {
      suspects = List.copyOf(suspects);
    }
  }

  /** A user has asked for its data to be destroyed. */
  record VolumeDeleting() implements VolumeEvent {}

  /** A user has removed it by force while it was attached. */
  record VolumeForgotten() implements VolumeEvent {}

  /**
   * It is gone.
   *
   * @param destroyed whether the driver has deleted its data
   */
  record VolumeRemoved(boolean destroyed) implements VolumeEvent {}
}
