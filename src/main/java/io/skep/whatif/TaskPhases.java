package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reports when a task enters or leaves a {@link Phase}: preparing, starting, running, stopping. */
final class TaskPhases {
  record PhaseEntry(Phase phase, Instant enteredAt) {}

  interface Listener {
    /** Called when a task leaves a phase, enters one, or both. */
    void changed(TaskId id, @Nullable PhaseEntry left, @Nullable PhaseEntry entered);
  }

  private final Map<TaskId, PhaseEntry> current = new HashMap<>();
  private final Listener listener;

  TaskPhases(Listener listener) {
    this.listener = listener;
  }

  /** Starts with the existing tasks, as if they had just entered their phases. */
  void begin(SwarmView view, Instant now) {
    new TreeSet<>(view.tasks().keySet()).forEach(id -> update(view, id, now));
  }

  void onEvent(SwarmView after, LoggedEvent event) {
    Instant now = event.recorded().meta().time();
    if (event.kind() == EntityKind.TASK) {
      update(after, new TaskId(event.id()), now);
    } else if (event.kind() == EntityKind.NODE) {
      new TreeSet<>(after.tasksOn(new NodeId(event.id()))).forEach(id -> update(after, id, now));
    }
  }

  private void update(SwarmView view, TaskId id, Instant now) {
    Versioned<Task> task = view.tasks().get(id);
    Phase phase = Phase.of(view, task == null ? null : task.value());
    PhaseEntry before = current.get(id);
    if (phase == (before == null ? null : before.phase())) {
      return;
    }
    PhaseEntry after = phase == null ? null : new PhaseEntry(phase, now);
    if (after == null) {
      current.remove(id);
    } else {
      current.put(id, after);
    }
    listener.changed(id, before, after);
  }

  Map<TaskId, PhaseEntry> currentPhases() {
    return current;
  }
}
