package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.Plan;
import io.skep.scheduler.NaiveScheduler;
import io.skep.scheduler.Placements;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Conditions for each event, plan and scheduling round. They keep state of their own, which is
 * independent of the tested code.
 */
final class Laws {
  /**
   * This many plans in a row without an effect, although no command was lost, indicate an endless
   * loop.
   */
  private static final int VAIN_LIMIT = 30;

  private final Map<String, TaskState> states = new HashMap<>();
  private final Map<String, TaskState> wishes = new HashMap<>();
  private final Map<Object, Integer> vain = new HashMap<>();
  private final RestartLaws restarts = new RestartLaws();
  private final JobLaws jobs = new JobLaws();
  private final DataLaws data = new DataLaws();
  private final UpdateStatusLaws updates = new UpdateStatusLaws();

  private final DelayLaws delays;

  Laws(DelayLaws delays) {
    this.delays = delays;
  }

  static void hold(String law, boolean holds, Object... what) {
    if (!holds) {
      List<String> words = new ArrayList<>();
      for (Object each : what) {
        words.add(String.valueOf(each));
      }
      throw new LawBroken(law, String.join(" ", words));
    }
  }

  /** Checks a new event in the log. */
  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    logged
        .recorded()
        .meta()
        .cause()
        .eventIndex()
        .ifPresent(
            cause ->
                hold(
                    "every event has an earlier cause",
                    cause > 0 && cause < logged.index(),
                    cause,
                    logged));
    data.event(after, logged);
    updates.event(logged);
    delays.event(before, after, logged);
    Instant now = logged.recorded().meta().time();
    switch (logged.recorded().event()) {
      case TaskEvent event -> task(before, after, logged, event, now);
      case ServiceEvent.UpdateStatusChanged changed ->
          RolloutLaws.status(before, new ServiceId(logged.id()), changed.status());
      default -> {}
    }
  }

  private void task(
      SwarmView before, SwarmView after, LoggedEvent logged, TaskEvent event, Instant now) {
    TaskId id = new TaskId(logged.id());
    switch (event) {
      case TaskEvent.TaskCreated created -> {
        hold("a task is made once", wishes.put(id.value(), created.desired()) == null, id);
        states.put(id.value(), TaskState.PENDING);
        restarts.created(before, id, created, now);
        jobs.created(after, created);
      }
      case TaskEvent.TaskAssigned assigned -> {
        TaskState was = states.get(id.value());
        hold("a task is placed once", was != null && was.compareTo(TaskState.ASSIGNED) < 0, id);
        seen(id, assigned.status());
        NodeLaws.check(after, assigned.nodeId());
      }
      case TaskEvent.TaskStatusChanged changed -> {
        seen(id, changed.status());
        jobs.seen(after, id, changed.status());
        data.seen(after, after.tasks().get(id));
      }
      case TaskEvent.TaskDesired desired -> {
        TaskState was = wishes.put(id.value(), desired.desired());
        hold(
            "what is wanted of a task never goes back",
            was != null && !was.isAfter(desired.desired()),
            id,
            was,
            desired);
      }
      case TaskEvent.TaskRemoved removed -> {
        Task task = before.tasks().get(id).value();
        hold(
            "a task is forgotten only once nothing of it can run",
            task.state().isTerminal() || task.state().compareTo(TaskState.ASSIGNED) < 0,
            id,
            task);
        hold(
            "a task that is wanted is not forgotten",
            task.desired().isAfter(TaskState.COMPLETE)
                || (task.state() == TaskState.COMPLETE && task.desired() == TaskState.COMPLETE),
            id,
            task);
        states.remove(id.value());
        wishes.remove(id.value());
      }
    }
  }

  private void seen(TaskId id, TaskStatus status) {
    TaskState was = states.put(id.value(), status.state());
    hold(
        "a task's state never goes back",
        was != null && !was.isAfter(status.state()),
        id,
        was,
        status.state());
  }

  /** Checks the plan of a planner. */
  void plan(SwarmView view, String planner, Object key, Plan plan, Instant now) {
    delays.check(view, now);
    if (planner.equals("orchestrator") && key instanceof ServiceId service) {
      ServicePlanLaws.check(view, service, plan, now);
      data.planned(view, service, plan);
      RolloutLaws.plan(view, service, plan, now);
      DrainLaws.plan(view, service, plan, now);
    }
  }

  /** Checks the placements of the scheduler. */
  void placements(SwarmView view, Placements found, Instant now) {
    if (found.isEmpty()) {
      return;
    }
    delays.check(view, now);
    List<Task> tasks = new ArrayList<>();
    view.tasks().values().forEach(entry -> tasks.add(entry.value()));
    NaiveScheduler naive = new NaiveScheduler(view.nodes(), tasks);
    for (Placements.Placed placed : found.placed()) {
      Versioned<Task> entry = view.tasks().get(placed.task());
      if (entry != null && view.nodes().containsKey(placed.node())) {
        hold(
            "a task goes only where it may",
            naive.fits(placed.node(), entry.value()),
            placed,
            entry.value());
        data.placed(view, entry.value(), placed, now);
        tasks.remove(entry.value());
        tasks.add(NodeLaws.assigned(entry.value(), placed));
      }
    }
  }

  void cameToSomething(String planner, Object key) {
    vain.remove(List.of(planner, key));
  }

  void cameToNothing(String planner, Object key, CommandResult last) {
    if (!(last instanceof CommandResult.Unavailable)) {
      int times = vain.merge(List.of(planner, key), 1, Integer::sum);
      hold("plans do not go round in circles", times < VAIN_LIMIT, planner, key, last);
    }
  }
}
