package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects on which node each slot's (replica's) newest task was, for a simulation's report. */
final class PlacementHistory implements RunStatistics.TaskListener {
  /** A task's time on a node. {@code placedInPeriod}: assigned after the observed period began. */
  record Interval(NodeId node, Instant from, Instant until, boolean placedInPeriod) {}

  private record OpenInterval(TaskId task, NodeId node, Instant from, boolean placedInPeriod) {}

  private final Map<Slot, List<Interval>> intervals = new HashMap<>();
  private final Map<Slot, OpenInterval> open = new HashMap<>();
  private final long startIndex; // the log index at which the observed period starts

  PlacementHistory(long startIndex) {
    this.startIndex = startIndex;
  }

  @Override
  public void changed(
      SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now) {
    NodeId oldNode = node(before);
    NodeId newNode = node(after);
    if (before != null && oldNode != null && newNode == null) {
      Slot slot = Slot.of(view, before);
      OpenInterval current = open.get(slot);
      if (current != null && current.task().equals(id)) {
        close(slot, now);
      }
    } else if (after != null && oldNode == null && newNode != null) {
      Slot slot = Slot.of(view, after);
      close(slot, now);
      open.put(slot, new OpenInterval(id, newNode, now, view.index() > startIndex));
    }
  }

  /** Returns the task's node if the task is assigned and should run; otherwise null. */
  private static @Nullable NodeId node(@Nullable Task task) {
    return task != null && task.isRunnable() && task.state().compareTo(TaskState.ASSIGNED) >= 0
        ? task.nodeId()
        : null;
  }

  private void close(Slot slot, Instant now) {
    OpenInterval closed = open.remove(slot);
    if (closed != null) {
      intervals
          .computeIfAbsent(slot, first -> new ArrayList<>())
          .add(new Interval(closed.node(), closed.from(), now, closed.placedInPeriod()));
    }
  }

  @Override
  public void end(Instant now) {
    List.copyOf(open.keySet()).forEach(slot -> close(slot, now));
  }

  List<Interval> of(Slot slot) {
    return intervals.getOrDefault(slot, List.of());
  }

  Map<Slot, List<Interval>> all() {
    return intervals;
  }
}
