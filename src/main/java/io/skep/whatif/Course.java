package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.OneOff;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What happened from one moment to another, recorded or replayed, as far as reports need it. */
final class Course implements TrialSwarm.Listener {
  /** Collects facts from the changes of tasks. */
  interface TaskListener {
    /**
     * Called for each task at the start, as if it was new, and then for each change.
     *
     * @param view the view after the change
     * @param before null for a new task
     * @param after null for a removed one
     */
    void changed(
        SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now);

    /** Ends what has not ended yet. */
    void end(Instant now);
  }

  private final Stays stays;
  private final Waits waits = new Waits();
  private final Shortages shortages = new Shortages();
  private final Reservations reservations = new Reservations();
  private final List<TaskListener> listeners;
  private final Names names;
  private SwarmView last;

  /**
   * Begins with the tasks of a view.
   *
   * @param names learns the names of all objects that take part
   */
  Course(SwarmView view, Instant start, Names names) {
    this.names = names;
    this.last = view;
    this.stays = new Stays(view.index());
    this.listeners = List.of(stays, waits, shortages, reservations);
    names.learn(view);
    for (TaskId id : new TreeSet<>(view.tasks().keySet())) {
      if (!isOneOff(view, id)) {
        listeners.forEach(each -> each.changed(view, id, null, task(view, id), start));
      }
    }
  }

  /** A replay runs no commands of clients, so these would show as differences. */
  private static boolean isOneOff(SwarmView view, TaskId id) {
    return view.task(id).filter(task -> OneOff.is(task.value().serviceId())).isPresent();
  }

  private static @Nullable Task task(SwarmView view, TaskId id) {
    Versioned<Task> task = view.tasks().get(id);
    return task == null ? null : task.value();
  }

  @Override
  public void happened(SwarmView before, SwarmView after, LoggedEvent event) {
    Instant now = event.recorded().meta().time();
    last = after;
    names.learn(after, event);
    if (event.kind() == EntityKind.TASK) {
      TaskId id = new TaskId(event.id());
      if (!isOneOff(before, id) && !isOneOff(after, id)) {
        listeners.forEach(each -> each.changed(after, id, task(before, id), task(after, id), now));
      }
    } else if (event.kind() == EntityKind.SERVICE) {
      shortages.update(after, new ServiceId(event.id()), now);
    }
  }

  void end(Instant now) {
    listeners.forEach(each -> each.end(now));
  }

  /** Returns the swarm at the end. */
  SwarmView last() {
    return last;
  }

  Stays stays() {
    return stays;
  }

  Waits waits() {
    return waits;
  }

  Shortages shortages() {
    return shortages;
  }

  Reservations reservations() {
    return reservations;
  }
}
