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

/** Collects, for a what-if report, on which node the newest task of each slot was, and when. */
final class Stays implements Course.TaskListener {
  /**
   * A task's time on a node, until it ends or is told to stop.
   *
   * @param placed whether the task was placed during the observed period, not before it
   */
  record Stay(NodeId node, Instant from, Instant until, boolean placed) {}

  private record Open(TaskId task, NodeId node, Instant from, boolean placed) {}

  private final Map<Slot, List<Stay>> stays = new HashMap<>();
  private final Map<Slot, Open> open = new HashMap<>();
  private final long start;

  Stays(long start) {
    this.start = start;
  }

  @Override
  public void changed(
      SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now) {
    NodeId had = node(before);
    NodeId has = node(after);
    if (before != null && had != null && has == null) {
      Slot slot = Slot.of(view, before);
      Open present = open.get(slot);
      if (present != null && present.task().equals(id)) {
        close(slot, now);
      }
    } else if (after != null && had == null && has != null) {
      Slot slot = Slot.of(view, after);
      close(slot, now);
      open.put(slot, new Open(id, has, now, view.index() > start));
    }
  }

  /** Returns the task's node if the task is assigned and should run; otherwise null. */
  private static @Nullable NodeId node(@Nullable Task task) {
    return task != null && task.isRunnable() && task.state().compareTo(TaskState.ASSIGNED) >= 0
        ? task.nodeId()
        : null;
  }

  private void close(Slot slot, Instant now) {
    Open over = open.remove(slot);
    if (over != null) {
      stays
          .computeIfAbsent(slot, first -> new ArrayList<>())
          .add(new Stay(over.node(), over.from(), now, over.placed()));
    }
  }

  @Override
  public void end(Instant now) {
    List.copyOf(open.keySet()).forEach(slot -> close(slot, now));
  }

  List<Stay> of(Slot slot) {
    return stays.getOrDefault(slot, List.of());
  }

  Map<Slot, List<Stay>> all() {
    return stays;
  }
}
