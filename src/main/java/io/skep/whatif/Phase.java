package io.skep.whatif;

import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import org.jspecify.annotations.Nullable;

/** What a node is doing for a task between two status reports, as modelled in a what-if replay. */
enum Phase {
  /** The node pulls the image and creates the container. */
  PREPARING(TaskState.READY),
  STARTING(TaskState.RUNNING),
  /** The container runs, and may exit on its own. */
  RUNNING(TaskState.RUNNING),
  /** The node stops the container at the managers' request. */
  STOPPING(TaskState.SHUTDOWN);

  private final TaskState next;

  Phase(TaskState next) {
    this.next = next;
  }

  /** Returns the state that follows if nothing goes wrong. */
  TaskState next() {
    return next;
  }

  /** Returns the phase of a task; null if no report from its node is due. */
  static @Nullable Phase of(SwarmView view, @Nullable Task task) {
    if (task == null || task.state().isTerminal() || !isConnected(view, task.nodeId())) {
      return null;
    }
    TaskState state = task.state();
    if (state.compareTo(TaskState.ASSIGNED) < 0) {
      return null;
    }
    if (!task.isWanted()) { // its desired state says that it should stop
      return STOPPING;
    }
    if (state.compareTo(TaskState.READY) < 0) {
      return PREPARING;
    }
    if (state == TaskState.RUNNING) {
      return RUNNING;
    }
    return task.desired() == TaskState.READY ? null : STARTING;
  }

  /** Whether the node is connected to the managers: it is ready, or about to leave. */
  private static boolean isConnected(SwarmView view, @Nullable NodeId id) {
    Versioned<Node> node = id == null ? null : view.nodes().get(id);
    return node != null && (node.value().isReady() || node.value().isLeaving());
  }
}
