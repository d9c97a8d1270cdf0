package io.skep.scheduler;

import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.model.TaskId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Repeats a past scheduling decision in order to explain it. Rebuilds the scheduler's state from
 * the event log, and adds the tasks that were placed earlier in the same round. A round is
 * identified by {@code seen}, the index of the last event that the scheduler knew.
 *
 * <p>The result is exact except for two things that the log does not show: an earlier placement of
 * the round that was refused because its task had to stop; and, if the leader changed in the
 * preceding five minutes, failures of tasks that had been removed by then.
 */
public final class PlacementReplay {
  private final LoggedEvent assigned;
  private final TaskAssigned event;
  private final SchedulingRound schedulingRound;

  private PlacementReplay(LoggedEvent assigned, TaskAssigned event) {
    this.assigned = assigned;
    this.event = event;
    this.schedulingRound = round(assigned, event);
  }

  /** Old events record no round; then assumes that the scheduler knew all preceding events. */
  private static SchedulingRound round(LoggedEvent assigned, TaskAssigned event) {
    SchedulingRound recorded = event.round();
    return recorded == null ? new SchedulingRound(assigned.index() - 1, 0) : recorded;
  }

  /** Access to the swarm's state (a view) before the round, and to the event log after it. */
  public interface History {
    /** Returns any view, even an empty one, that has no events after this index or this time. */
    SwarmView before(long index, Instant time);

    /** Returns all events after an index, in order; the replay stops at the end of the round. */
    Iterator<LoggedEvent> after(long index);
  }

  /** Returns why each node did or did not fit the assigned task; empty if the task is not found. */
  public static Optional<List<Verdict>> verdicts(LoggedEvent assignment, History history) {
    return assignment.recorded().event() instanceof TaskAssigned event
        ? new PlacementReplay(assignment, event).replay(history)
        : Optional.empty();
  }

  /** Returns a view old enough to have all recent failures, even of tasks removed since. */
  private SwarmView startingView(History history) {
    Instant time = assigned.recorded().meta().time();
    return history.before(schedulingRound.seen(), time.minus(RecentFailures.FAILURE_WINDOW));
  }

  private Optional<List<Verdict>> replay(History history) {
    SwarmView view = startingView(history);
    Iterator<LoggedEvent> log = history.after(view.index());
    Scheduler scheduler = Scheduler.of(view);
    Map<Integer, LoggedEvent> earlierByTurn = new TreeMap<>();
    while (log.hasNext()) {
      LoggedEvent next = log.next();
      if (next.index() <= schedulingRound.seen()) {
        view = view.apply(next);
        scheduler.applyEvents(view, List.of(next));
      } else if (!collectEarlier(next, earlierByTurn)) {
        break;
      }
    }
    earlierByTurn.values().forEach(other -> applyAssignment(scheduler, other));
    Instant now = Optional.ofNullable(event.status().timestamp()).orElse(Instant.EPOCH);
    TaskId id = new TaskId(assigned.id());
    Optional<Task> pending = view.task(id).map(Versioned::value);
    // If the chosen node does not fit, ignore local volumes (by TaskGroup), as old releases did.
    return pending
        .map(task -> scheduler.explain(task, now))
        .filter(
            all -> all.stream().anyMatch(each -> each.fits() && each.node().equals(event.nodeId())))
        .or(() -> pending.map(task -> scheduler.explain(TaskGroup.of(task), now)));
  }

  /** Collects an assignment with an earlier turn in this round; false once the round is over. */
  private boolean collectEarlier(LoggedEvent next, Map<Integer, LoggedEvent> earlierByTurn) {
    if (!(next.recorded().event() instanceof TaskAssigned other)) {
      return true;
    }
    SchedulingRound otherRound = round(next, other);
    if (otherRound.seen() == schedulingRound.seen() && otherRound.turn() < schedulingRound.turn()) {
      earlierByTurn.put(otherRound.turn(), next);
    }
    return otherRound.seen() <= schedulingRound.seen();
  }

  private static void applyAssignment(Scheduler scheduler, LoggedEvent logged) {
    if (logged.recorded().event() instanceof TaskAssigned other) {
      scheduler.assumePlaced(new TaskId(logged.id()), other.nodeId(), other.resources());
    }
  }
}
