package io.skep.orchestrator.volume;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.model.Default;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.spec.TaskState;
import io.skep.model.volume.DetachPolicy;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A cluster (CSI) volume with its tasks and nodes, in one snapshot (view) of the swarm. An
 * attachment is the volume's presence on one node, and a grant is one task's right to use it there.
 * Its {@code users} are the tasks that were assigned the volume and should run, the oldest first.
 */
record VolumeContext(SwarmView view, VolumeId id, Versioned<Volume> entry, List<VolumeTask> users) {

  record VolumeTask(TaskId id, Versioned<Task> entry) {
    Task task() {
      return entry.value();
    }

    NodeId node() {
      return Objects.requireNonNull(task().nodeId(), "it was assigned");
    }

    /** Whether the task may start. Until then, the task that it replaces keeps the volume. */
    boolean mayStart() {
      return task().desired().isAfter(TaskState.READY) || OneOffNames.isOneOff(task().serviceId());
    }

    boolean hasContainer() {
      return task().state() == TaskState.RUNNING || task().status().hasContainerId();
    }

    /** Whether the node has prepared everything else for the task and waits for its volumes. */
    boolean isWaitingForVolumes() {
      // A one-off ("skep run") task gets its container earlier, so its client can attach first.
      TaskState creationState =
          OneOffNames.isOneOff(task().serviceId()) ? TaskState.PREPARING : TaskState.STARTING;
      return task().state() == creationState && !hasContainer();
    }
  }

  static Optional<VolumeContext> of(SwarmView view, VolumeId id) {
    return Optional.ofNullable(view.shared().volumes().all().get(id))
        .map(entry -> new VolumeContext(view, id, entry, users(view, id)));
  }

  static List<VolumeTask> users(SwarmView view, VolumeId id) {
    return view.shared().volumes().usersOf(id).stream()
        .map(task -> new VolumeTask(task, view.task(task).orElseThrow()))
        .filter(user -> user.task().isRunnable())
        .sorted(Comparator.comparingLong(user -> user.entry().createdIndex()))
        .toList();
  }

  Volume volume() {
    return entry.value();
  }

  Optional<Node> node(NodeId node) {
    return view.node(node).map(Versioned::value);
  }

  boolean isDownOrRemoved(NodeId node) {
    return node(node).map(Node::isDown).orElse(true);
  }

  /** Describes a node for an attachment; empty if the node is removed or has no such driver. */
  Optional<Attachment.Host> host(NodeId id) {
    return node(id).flatMap(node -> Volumes.host(id, node, volume()));
  }

  /** Returns the attached node if it is not down, else its machine under a new node ID. */
  Optional<NodeId> liveNodeOf(Attachment attachment) {
    return Volumes.unmountingNode(view, volume(), attachment);
  }

  boolean hasGrant(VolumeTask user) {
    return volume()
        .attachmentOn(user.node())
        .filter(it -> it.acceptsTasks() && it.hasGrantFor(user.id()))
        .isPresent();
  }

  /** Whether the managers consider the grant's task ended. Its container may still run. */
  boolean hasEnded(Grant grant) {
    return !view.shared().volumes().usersOf(id).contains(grant.task());
  }

  /**
   * Returns when to detach the volume from a lost node; empty if only an operator may do so. A
   * volume that needs fencing is detached only if its driver can cut a node off ({@code detaches}).
   * An upgraded swarm trusts every driver to do so until it opts in to {@code VOLUME_FENCING}.
   */
  Optional<Instant> autoDetachTime(Attachment attachment) {
    Instant since =
        node(attachment.node())
            .map(Node::updatedAt)
            .filter(attachment.since()::isBefore)
            .orElse(attachment.since());
    Map<String, String> labels =
        node(attachment.node()).map(node -> node.spec().labels()).orElse(Map.of());
    return DetachPolicy.detachDelay(
            volume().spec(), labels, !view.hasAdopted(Default.VOLUME_FENCING))
        .filter(_ -> volume().detaches() || !volume().mode().needsFencing())
        .map(since::plus);
  }

  /**
   * Returns a force-removed volume that has the same data and is still attached. On {@code node},
   * if one is given, a leftover mount also counts as attached.
   */
  Optional<VolumeContext> attachedPredecessor(@Nullable NodeId node) {
    return view.shared().volumes().predecessorsWithSameData(id).stream()
        .flatMap(other -> of(view, other).stream())
        .filter(
            other ->
                other.volume().attachments().stream()
                    .anyMatch(each -> each.mayHaveAccess() || each.node().equals(node)))
        .findFirst();
  }
}
