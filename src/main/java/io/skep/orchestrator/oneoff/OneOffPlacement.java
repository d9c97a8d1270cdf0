package io.skep.orchestrator.oneoff;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.volume.ClusterMount;
import io.skep.orchestrator.Eligibility;
import io.skep.state.BlockedNodes;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the slot (replica number) and the node of a one-off task ({@code skep run}). Prefers the
 * node with the slot's local volumes (its <em>home</em>), then a node that has run a task of the
 * service, because that node has the image and the bind-mounted directories.
 */
record OneOffPlacement(SwarmView view, ServiceId id, ServiceSpec spec, TaskSpec template) {
  sealed interface Choice {}

  /** A null node leaves the choice to the scheduler. */
  record Placed(long slot, @Nullable NodeId node) implements Choice {}

  record Refused(String why) implements Choice {}

  /** Chooses a placement. The slot and the node are null unless the client requested them. */
  Choice choose(@Nullable Long slot, @Nullable NodeId node) {
    long first = spec.replicas().isPresent() ? 1 : 0;
    long last = Math.max(first, spec.replicas().orElse(0L));
    if (slot != null && (slot < first || slot > last)) {
      return new Refused(
          "slot: %d (expected: %s)"
              .formatted(slot, first == 0 ? "none for a job or a global service" : "1 to " + last));
    }
    Optional<String> whyUnusable = Optional.ofNullable(node).flatMap(this::whyUnusable);
    if (whyUnusable.isPresent()) {
      return new Refused("the node " + whyUnusable.get());
    }
    long chosen = slot != null ? slot : node == null ? first : slotOn(node, first, last);
    return home(chosen)
        .map(home -> atHome(chosen, home, node))
        .orElseGet(() -> new Placed(chosen, node == null ? nodeOfSiblingTask(chosen) : node));
  }

  private long slotOn(NodeId node, long first, long last) {
    return LongStream.rangeClosed(first, last)
        .filter(slot -> home(slot).map(this::currentNode).filter(node::equals).isPresent())
        .findFirst()
        .orElse(first);
  }

  private Optional<SlotData.Home> home(long slot) {
    return view
        .shared()
        .homes()
        .of(String.valueOf(spec.name()))
        .getOrDefault(slot, SlotData.NONE)
        .homesOf(LocalVolumes.allDataSources(template))
        .stream()
        .findFirst();
  }

  private Choice atHome(long slot, SlotData.Home home, @Nullable NodeId requestedNode) {
    NodeId host = currentNode(home);
    Optional<String> whyUnusable =
        requestedNode == null || requestedNode.equals(host)
            ? whyUnusable(host)
            : Optional.of("is not the chosen node");
    if (whyUnusable.isEmpty()) {
      return new Placed(slot, host);
    }
    return DataPolicy.of(spec) instanceof DataPolicy.MoveFreely // may run without its data
        ? new Placed(slot, requestedNode)
        : new Refused(
            "volume %s is on %s, which %s"
                .formatted(home.volume(), home.hostname(), whyUnusable.get()));
  }

  private NodeId currentNode(SlotData.Home home) {
    return new LocalData(view).currentNode(home); // a host that has rejoined has a new node ID
  }

  /**
   * Returns a node that has run a task of the service, or null to let the scheduler choose. Skips
   * tasks that hold devices (GPUs), as their node may have no more, unless the service writes to
   * volumes or host paths. With cluster volumes, only tasks that should still run count, because
   * other nodes may be unable to reach the volumes.
   */
  private @Nullable NodeId nodeOfSiblingTask(long slot) {
    List<ClusterMount> mounts = ClusterMount.of(template);
    if (mounts.stream().anyMatch(mount -> mount.group().isPresent())) {
      return null;
    }
    return view.tasksOf(id).stream()
        .sorted()
        .map(task -> view.task(task).orElseThrow().value())
        .filter(task -> task.nodeId() != null && whyUnusable(task.nodeId()).isEmpty())
        .filter(
            task ->
                task.resources() == null || task.resources().isEmpty() || spec.writesToStorage())
        .filter(task -> mounts.isEmpty() || task.isRunnable())
        .filter(task -> task.runningAt() != null || task.state() == TaskState.FAILED)
        .max(
            Comparator.comparing((Task task) -> task.slot() == slot)
                .thenComparing(task -> task.state() == TaskState.RUNNING)
                .thenComparing(Task::createdAt))
        .map(Task::nodeId)
        .orElse(null);
  }

  private Optional<String> whyUnusable(NodeId candidate) {
    Node node = view.node(candidate).map(Versioned::value).orElse(null);
    if (node == null) {
      return Optional.of("has left the swarm");
    }
    if (!node.isReady()) {
      return Optional.of(node.isDown() ? "is down" : "is not ready");
    }
    if (!node.isActive()) {
      return Optional.of(node.isDrained() ? "is drained" : "is paused");
    }
    return Eligibility.meetsConstraints(candidate, node, template.placement())
        ? new BlockedNodes(view)
            .blockingCondition(node, BlockedNodes.usesNetworks(template, null))
            .map(condition -> "cannot start tasks (" + condition.summary() + ")")
        : Optional.of("does not meet the service's constraints");
  }
}
