package io.skep.orchestrator.volume;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Grant;
import io.skep.entity.volume.Volume;
import io.skep.model.Default;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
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
 * A volume with its tasks and nodes, as a view has them.
 *
 * @param users the tasks that were assigned with it and should run, the oldest first
 */
record VolumeScene(SwarmView view, VolumeId id, Versioned<Volume> entry, List<User> users) {

  /** A task that was assigned with a volume. */
  record User(TaskId id, Versioned<Task> entry) {
    Task task() {
      return entry.value();
    }

    NodeId node() {
      return Objects.requireNonNull(task().nodeId(), "it was assigned");
    }

    /** Whether it may start. Until then it leaves the volume to the task before it. */
    boolean isDue() {
      return task().desired().isAfter(TaskState.READY) || OneOff.is(task().serviceId());
    }

    boolean hasContainer() {
      return task().state() == TaskState.RUNNING || task().status().namesContainer();
    }

    /** Whether its node has done all else, and waits for its volumes. */
    boolean waits() {
      // The client of a one-off task attaches to its container before it lets that start.
      TaskState creation = OneOff.is(task().serviceId()) ? TaskState.PREPARING : TaskState.STARTING;
      return task().state() == creation && !hasContainer();
    }
  }

  static Optional<VolumeScene> of(SwarmView view, VolumeId id) {
    return Optional.ofNullable(view.shared().volumes().all().get(id))
        .map(entry -> new VolumeScene(view, id, entry, users(view, id)));
  }

  static List<User> users(SwarmView view, VolumeId id) {
    return view.shared().volumes().usersOf(id).stream()
        .map(task -> new User(task, view.task(task).orElseThrow()))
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

  /** Whether the node is down or removed. */
  boolean isLost(NodeId node) {
    return node(node).map(Node::isDown).orElse(true);
  }

  /** Returns a node as an attachment would have it; empty if it is removed or lacks the driver. */
  Optional<Attachment.Host> host(NodeId id) {
    return node(id).flatMap(node -> Volumes.host(id, node, volume()));
  }

  Optional<NodeId> speaker(Attachment attachment) {
    return Volumes.speaker(view, volume(), attachment);
  }

  boolean hasGrant(User user) {
    return volume()
        .on(user.node())
        .filter(it -> it.takesTasks() && it.serves(user.id()))
        .isPresent();
  }

  /** Whether the managers take the task for ended. Its container may still run. */
  boolean hasEnded(Grant grant) {
    return !view.shared().volumes().usersOf(id).contains(grant.task());
  }

  /** Returns when an attachment is taken from its lost node; empty if that needs a command. */
  Optional<Instant> releaseAt(Attachment attachment) {
    Instant since =
        node(attachment.node())
            .map(Node::updatedAt)
            .filter(attachment.since()::isBefore)
            .orElse(attachment.since());
    Map<String, String> labels =
        node(attachment.node()).map(node -> node.spec().labels()).orElse(Map.of());
    return DetachPolicy.of(volume().spec(), labels, !view.has(Default.VOLUME_FENCING))
        .filter(_ -> volume().detaches() || !volume().mode().needsFencing())
        .map(since::plus);
  }

  /**
   * Returns a volume that was removed by force, has the same data and is still attached.
   *
   * @param node one on which a dead mount counts too; null for none
   */
  Optional<VolumeScene> twin(@Nullable NodeId node) {
    return view.shared().volumes().twins(id).stream()
        .flatMap(other -> of(view, other).stream())
        .filter(
            other ->
                other.volume().attachments().stream()
                    .anyMatch(each -> each.counts() || each.node().equals(node)))
        .findFirst();
  }
}
