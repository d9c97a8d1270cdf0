package io.skep.simulation;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that each due run of a scheduled job happens once, and that runs do not overlap. */
final class RunLaws {
  /** A clock that goes back by more than this was wrong, and the schedule begins anew. */
  private static final Duration CORRECTION = Duration.ofHours(3);

  /** How long a leader may take to notice that its clock was set. */
  private static final Duration NOTICE = Duration.ofMinutes(1);

  /** How many seconds in a row a leader may leave a due run that nothing hinders. */
  private static final int PATIENCE = 10;

  private static final class Job {
    /** The latest time at which a run began. That run stands for all that were due by then. */
    Instant served = Instant.MIN;

    int overdue;
  }

  private final SimulatedSwarm swarm;
  private final Consumer<Situation> reached;
  private final Map<ServiceId, Job> jobs = new LinkedHashMap<>();

  /** Tasks on nodes that were down: nobody can know whether they run. */
  private final Set<TaskId> lost = new HashSet<>();

  private @Nullable SimulatedLeader leader;
  private Instant shownBeforeSet = Instant.MIN;
  private Instant setAt = Instant.MIN;
  private Instant noticedAt = Instant.MIN;

  RunLaws(SimulatedSwarm swarm, Consumer<Situation> reached) {
    this.swarm = swarm;
    this.reached = reached;
  }

  /** Must be called right before the clock is set. */
  void clockIsSet() {
    shownBeforeSet = swarm.clock().instant();
    setAt = swarm.time().instant();
    noticedAt = setAt.plus(NOTICE);
  }

  void event(SwarmView before, SwarmView after, LoggedEvent logged) {
    switch (logged.recorded().event()) {
      case ServiceEvent.ServiceRemoved _ -> jobs.remove(new ServiceId(logged.id()));
      case ServiceEvent _ -> service(before, after, logged);
      case TaskEvent.TaskCreated created -> begins(before, created);
      case TaskEvent.TaskAssigned _, NodeEvent _ -> findLost(after);
      default -> {}
    }
  }

  private void service(SwarmView before, SwarmView after, LoggedEvent logged) {
    ServiceId id = new ServiceId(logged.id());
    Service service = after.services().get(id).value();
    Timetable timetable = Timetable.of(service.spec()).orElse(null);
    if (timetable == null) {
      jobs.remove(id);
      return;
    }
    if (before.service(id).filter(it -> it.value().revision() == service.revision()).isPresent()) {
      return;
    }
    Meta meta = logged.recorded().meta();
    Job job = jobs.computeIfAbsent(id, first -> new Job());
    boolean running = before.tasksOf(id).stream().anyMatch(task -> runs(before, task));
    if (meta.principal().kind().equals("system")) {
      Laws.hold("automation does not interrupt a run", !running, logged);
    } else if (running) {
      reached.accept(Situation.RUN_REPLACED_BY_USER);
    }
    if (meta.principal().equals(Principal.system("cron"))) {
      scheduled(job, timetable, meta.time(), before.storageFormat());
    }
    if (meta.time().isAfter(job.served) || isCorrected(job, meta.time())) {
      job.served = meta.time();
    }
    job.overdue = 0;
  }

  private boolean runs(SwarmView view, TaskId id) {
    Task task = view.tasks().get(id).value();
    return task.isRunnable() && task.state() == TaskState.RUNNING && !lost.contains(id);
  }

  private void scheduled(Job job, Timetable timetable, Instant now, int format) {
    boolean justSet = swarm.time().instant().isBefore(setAt.plusSeconds(1));
    Instant due = due(job, timetable, now, NOTICE.multipliedBy(2));
    Laws.hold(
        "no run happens twice, or before it is due",
        !due.isAfter(now)
            || (justSet
                && !due(job, timetable, shownBeforeSet, NOTICE.multipliedBy(2))
                    .isAfter(shownBeforeSet)),
        timetable,
        "ran at",
        job.served,
        "and",
        now);
    reached.accept(format < 3 ? Situation.RUN_IN_OLD_FORMAT : Situation.RUN);
    if (isCorrected(job, now)) {
      reached.accept(Situation.RUN_AFTER_CLOCK_WAS_CORRECTED);
    } else if (!timetable.after(due).isAfter(now)) {
      reached.accept(Situation.RUNS_MERGED);
    } else if (timetable == Timetable.NIGHTLY && due.equals(Timetable.SPRING)) {
      reached.accept(Situation.RUN_IN_SKIPPED_HOUR);
    }
  }

  private static boolean isCorrected(Job job, Instant now) {
    return job.served.isAfter(now.plus(CORRECTION));
  }

  /** Returns the first run that is not served; after a correction, within the recent past. */
  private static Instant due(Job job, Timetable timetable, Instant now, Duration recent) {
    return timetable.after(isCorrected(job, now) ? now.minus(recent) : job.served);
  }

  private void begins(SwarmView view, TaskEvent.TaskCreated created) {
    if (!jobs.containsKey(created.serviceId())
        || !created.serviceLabels().containsKey(Timetable.LABEL)) {
      return;
    }
    for (TaskId id : view.tasksOf(created.serviceId())) {
      Task other = view.tasks().get(id).value();
      Laws.hold(
          "runs do not overlap",
          other.revision() >= created.revision() || !isOnNode(other) || lost.contains(id),
          created,
          "beside",
          other);
    }
  }

  private static boolean isOnNode(Task task) {
    return !task.state().isTerminal() && task.state().compareTo(TaskState.ASSIGNED) >= 0;
  }

  /** Whether the task waits, runs or stops, or has failed and may be tried again. */
  private static boolean keepsRunGoing(Task task) {
    RestartPolicy policy = task.spec().restartPolicy();
    boolean mayBeRetried =
        !task.desired().isAfter(TaskState.COMPLETE)
            && task.state() != TaskState.COMPLETE
            && (policy == null || !"none".equals(policy.condition()));
    return task.isRunnable() || isOnNode(task) || mayBeRetried;
  }

  private void findLost(SwarmView view) {
    view.tasks()
        .forEach(
            (id, entry) -> {
              Task task = entry.value();
              if (isOnNode(task)
                  && view.node(task.nodeId()).filter(node -> !node.value().isDown()).isEmpty()) {
                lost.add(id);
              }
            });
  }

  /** Must be called each second. */
  void look() {
    boolean steady = leader != null && leader == swarm.leader();
    if (leader != swarm.leader() && swarm.time().instant().isAfter(setAt.plusSeconds(1))) {
      noticedAt = Instant.MIN;
    }
    leader = swarm.leader();
    Instant now = swarm.clock().instant();
    jobs.forEach(
        (id, job) -> {
          Service service = swarm.view().services().get(id).value();
          Timetable timetable = Timetable.of(service.spec()).orElseThrow();
          boolean due = !due(job, timetable, now, NOTICE).isAfter(now);
          boolean busy = tasks(swarm.view(), id).anyMatch(RunLaws::keepsRunGoing);
          if (!due || busy) {
            job.overdue = 0;
          } else if (steady && swarm.time().instant().isAfter(noticedAt)) {
            job.overdue++;
          }
          Laws.hold(
              "no due run is lost",
              job.overdue <= PATIENCE,
              id,
              timetable,
              "ran at",
              job.served,
              "and it is",
              now);
          if (due && busy) {
            reached.accept(Situation.RUN_WAITS_FOR_ANOTHER);
          } else if (!due && !busy && steady) {
            tempted(job, timetable, now);
          }
        });
  }

  /** Counts the seconds in which a run would be repeated by one who only reads the clock. */
  private void tempted(Job job, Timetable timetable, Instant now) {
    if (job.served.isAfter(now) && !timetable.after(now.minusSeconds(1)).isAfter(now)) {
      reached.accept(Situation.NO_RUN_AFTER_CLOCK_WENT_BACK);
    }
    if (timetable == Timetable.NIGHTLY
        && now.getEpochSecond() == Timetable.AUTUMN.plusSeconds(1800).getEpochSecond()) {
      reached.accept(Situation.NO_RUN_IN_REPEATED_HOUR);
    }
  }

  private static Stream<Task> tasks(SwarmView view, ServiceId id) {
    return view.tasksOf(id).stream().map(task -> view.tasks().get(task).value());
  }
}
