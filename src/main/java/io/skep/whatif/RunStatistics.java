package io.skep.whatif;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the statistics of one run over a period, recorded or replayed, for a what-if report:
 * where tasks ran, how long they waited, when services were short of tasks, and peak reservations.
 * A view is the swarm's state at one moment.
 */
final class RunStatistics implements DryRunSwarm.Listener {
  /** Collects one statistic from the changes of tasks. */
  interface TaskListener {
    /**
     * Called for each task at the start, as if it were new, and then for each change. {@code view}
     * includes the change; {@code before} is null for a new task, {@code after} for a removed one.
     */
    void changed(
        SwarmView view, TaskId id, @Nullable Task before, @Nullable Task after, Instant now);

    /** Closes the intervals that are still open at the end of the run. */
    void end(Instant now);
  }

  private final PlacementHistory placements;
  private final NodeWaits waits = new NodeWaits();
  private final Shortages shortages = new Shortages();
  private final PeakReservations reservations = new PeakReservations();
  private final List<TaskListener> listeners;
  private final ReportNames names;
  private SwarmView finalView;

  /** Starts with the tasks of a view. Adds each service and node name to {@code names}. */
  RunStatistics(SwarmView view, Instant start, ReportNames names) {
    this.names = names;
    this.finalView = view;
    this.placements = new PlacementHistory(view.index());
    this.listeners = List.of(placements, waits, shortages, reservations);
    names.addNames(view);
    for (TaskId id : new TreeSet<>(view.tasks().keySet())) {
      if (!isOneOff(view, id)) {
        listeners.forEach(each -> each.changed(view, id, null, task(view, id), start));
      }
    }
  }

  /** A replay omits one-off ({@code skep run}) tasks, so they would show as differences. */
  private static boolean isOneOff(SwarmView view, TaskId id) {
    return view.task(id).filter(task -> OneOffNames.isOneOff(task.value().serviceId())).isPresent();
  }

  private static @Nullable Task task(SwarmView view, TaskId id) {
    Versioned<Task> task = view.tasks().get(id);
    return task == null ? null : task.value();
  }

  @Override
  public void onEvent(SwarmView before, SwarmView after, LoggedEvent event) {
    Instant now = event.recorded().meta().time();
    finalView = after;
    names.addNames(after, event);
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

  SwarmView finalView() {
    return finalView;
  }

  PlacementHistory placements() {
    return placements;
  }

  NodeWaits waits() {
    return waits;
  }

  Shortages shortages() {
    return shortages;
  }

  PeakReservations reservations() {
    return reservations;
  }
}
