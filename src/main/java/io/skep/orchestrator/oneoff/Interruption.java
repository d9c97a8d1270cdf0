package io.skep.orchestrator.oneoff;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Optional;

/**
 * Why a one-off task ({@code skep run}) must stop although its client is still connected. The cause
 * is the log index of the event that stops the task.
 */
public record Interruption(String why, long cause) {
  /** Returns the interruption of a task; empty if the task may keep running. */
  public static Optional<Interruption> of(SwarmView view, Versioned<Task> versioned) {
    Task task = versioned.value();
    // A one-off task's service ID is that of its service plus a suffix.
    ServiceId owner = OneOffNames.realServiceId(task.serviceId());
    if (view.service(owner).isEmpty()) {
      long removal = view.removalIndex("service", owner.value()).orElse(versioned.createdIndex());
      return Optional.of(new Interruption("its service was removed", removal));
    }
    NodeId id = task.nodeId();
    if (id == null) {
      return Optional.empty();
    }
    Versioned<Node> node = view.nodes().get(id);
    if (node == null) {
      long removal = view.removalIndex("node", id.value()).orElse(versioned.index());
      return Optional.of(new Interruption("its node has left the swarm", removal));
    }
    if (node.value().isDown()) {
      return Optional.of(new Interruption("its node is down", node.index()));
    }
    return node.value().isDrained()
        // desiredIndex() is the last change of the node's spec.
        ? Optional.of(new Interruption("its node was drained", node.desiredIndex()))
        : Optional.empty();
  }

  /** Whether the task's node is down or removed, and so cannot report the task's end. */
  public static boolean isNodeLost(SwarmView view, Task task) {
    NodeId id = task.nodeId();
    return id != null && view.node(id).filter(node -> !node.value().isDown()).isEmpty();
  }
}
