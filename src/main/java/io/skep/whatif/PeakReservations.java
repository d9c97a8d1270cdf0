package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.node.Resources;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects each node's peak CPU and memory reservations in a simulated ("what-if") replay. */
final class PeakReservations implements RunStatistics.TaskListener {
  record Reserved(long nanoCpus, long memoryBytes) {
    static final Reserved NONE = new Reserved(0, 0);

    private Reserved plus(Reserved other) {
      return new Reserved(nanoCpus + other.nanoCpus, memoryBytes + other.memoryBytes);
    }

    private Reserved minus(Reserved other) {
      return new Reserved(nanoCpus - other.nanoCpus, memoryBytes - other.memoryBytes);
    }

    private Reserved max(Reserved other) {
      return new Reserved(
          Math.max(nanoCpus, other.nanoCpus), Math.max(memoryBytes, other.memoryBytes));
    }
  }

  private final Map<NodeId, Reserved> current = new HashMap<>();
  private final Map<NodeId, Reserved> peaks = new HashMap<>();

  @Override
  public void changed(
      SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now) {
    NodeId oldNode = occupiedNode(before);
    NodeId newNode = occupiedNode(after);
    if (before != null && oldNode != null && newNode == null) {
      current.merge(oldNode, of(before), Reserved::minus);
    } else if (after != null && newNode != null && oldNode == null) {
      peaks.merge(newNode, current.merge(newNode, of(after), Reserved::plus), Reserved::max);
    }
  }

  private static @Nullable NodeId occupiedNode(@Nullable Task task) {
    return task != null
            && task.state().compareTo(TaskState.ASSIGNED) >= 0
            && !task.state().isTerminal()
        ? task.nodeId()
        : null;
  }

  private static Reserved of(Task task) {
    ResourceRequirements resources = task.spec().resources();
    Resources reserved = resources == null ? null : resources.reservations();
    return reserved == null
        ? Reserved.NONE
        : new Reserved(reserved.nanoCpus(), reserved.memoryBytes());
  }

  @Override
  public void end(Instant now) {}

  Reserved peak(NodeId node) {
    return peaks.getOrDefault(node, Reserved.NONE);
  }
}
