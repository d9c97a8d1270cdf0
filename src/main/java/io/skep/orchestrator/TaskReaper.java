package io.skep.orchestrator;

import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.TaskCommand.RemoveTask;
import io.skep.entity.task.TaskEvent;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SlotContainers;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Removes tasks that are no longer needed: those with desired state REMOVE once they have ended,
 * and the oldest ended tasks of a slot (one replica) beyond the history limit. Each command cites
 * the log index of the event that caused it.
 *
 * <p>Keeps the newest task of each slot, the task whose container the next one {@linkplain
 * SlotContainers reuses}, and all tasks created by an update in progress, because its progress is
 * derived from them. A scheduled job keeps as many runs (revisions) as the history limit allows,
 * each with its own history.
 */
public final class TaskReaper implements Planner<ServiceId> {
  private final Limits limits;

  public TaskReaper() {
    this(Limits.DEFAULT);
  }

  public TaskReaper(Limits limits) {
    this.limits = limits;
  }

  @Override
  public String name() {
    return "reaper";
  }

  @Override
  public Plan plan(SwarmView view, ServiceId id, Instant now) {
    Plan.Builder builder = new Plan.Builder();
    Service service = view.service(id).map(Versioned::value).orElse(null);
    List<SlotTasks> slots =
        service != null && service.spec().isGlobal()
            ? SlotTasks.byNode(view, id)
            : SlotTasks.byNumber(view, id);
    long historyLength = service == null ? 0 : HistoryLength.of(limits, view, service);
    if (service != null && Schedule.isSetOn(service.spec())) {
      slots = slotsOfRecentRuns(view, id, slots, builder);
    }
    for (SlotTasks slot : slots) {
      reapRemoved(slot, builder);
      if (service != null) {
        reapOldest(new SlotContainers(view), slot, service, historyLength, builder);
      }
    }
    return builder.build();
  }

  /** Splits the slots by run for the most recent runs, and removes the tasks of older runs. */
  private List<SlotTasks> slotsOfRecentRuns(
      SwarmView view, ServiceId id, List<SlotTasks> slots, Plan.Builder builder) {
    Versioned<Service> job = view.service(id).orElseThrow();
    long currentRun = job.value().revision();
    long oldestKeptRun =
        LongStream.concat(
                LongStream.of(currentRun),
                slots.stream()
                    .flatMap(slot -> slot.tasks().stream())
                    .mapToLong(task -> task.task().revision()))
            .distinct()
            .boxed()
            .sorted(Comparator.reverseOrder())
            .limit(HistoryLength.ofJobRuns(limits, view, job.value()))
            .reduce(currentRun, Math::min);
    boolean overTaskLimit = view.tasks().size() > limits.max(Limit.ENDED_TASKS);
    List<SlotTasks> kept = new ArrayList<>();
    for (SlotTasks slot : slots) {
      Map<Long, List<SlotTask>> runs = new TreeMap<>();
      slot.tasks()
          .forEach(
              task ->
                  runs.computeIfAbsent(task.task().revision(), run -> new ArrayList<>()).add(task));
      runs.forEach(
          (run, tasks) -> {
            // Old runs keep no task; other past runs keep one if the swarm has too many.
            int keepCount =
                run < oldestKeptRun ? 0 : run < currentRun && overTaskLimit ? 1 : tasks.size();
            tasks.subList(0, tasks.size() - keepCount).stream()
                .filter(TaskReaper::isFinished)
                .forEach(
                    task ->
                        builder.addTaskCommand(task.id(), new RemoveTask(), job.desiredIndex()));
            if (keepCount > 0) {
              kept.add(
                  new SlotTasks(
                      slot.slot(), tasks.subList(tasks.size() - keepCount, tasks.size())));
            }
          });
    }
    return kept;
  }

  /** "Wanted" means that the desired state is still to run. */
  private static boolean isFinished(SlotTask task) {
    return (task.hasEnded() && !task.isWanted()) || task.willNeverRun();
  }

  private static void reapRemoved(SlotTasks slot, Plan.Builder builder) {
    for (SlotTask task : slot.tasks()) {
      TaskState state = task.task().state();
      if (task.task().desired() == TaskState.REMOVE
          && (state.compareTo(TaskState.ASSIGNED) < 0 || state.isTerminal())) {
        builder.addTaskCommand(task.id(), new RemoveTask(), task.versioned().index());
      }
    }
  }

  private static void reapOldest(
      SlotContainers containers,
      SlotTasks slot,
      Service service,
      long historyLength,
      Plan.Builder builder) {
    List<SlotTask> kept =
        slot.tasks().stream().filter(task -> task.task().desired() != TaskState.REMOVE).toList();
    long surplus = kept.size() - historyLength;
    for (SlotTask task : kept) {
      if (surplus <= 0 || task.equals(kept.getLast())) {
        return;
      }
      if (isFinished(task)
          && !isNeededByUpdate(task, service)
          && !containers.hasReusableContainer(task.id())) {
        builder.addTaskCommand(
            task.id(), new RemoveTask(), kept.getLast().versioned().createdIndex());
        surplus--;
      }
    }
  }

  private static boolean isNeededByUpdate(SlotTask task, Service service) {
    UpdateStatus status = service.updateStatus();
    return status != null
        && (UpdateState.UPDATING.is(status.state())
            || UpdateState.ROLLBACK_STARTED.is(status.state()))
        && task.isMadeByUpdate()
        && task.task().revision() == service.revision();
  }

  @Override
  public Set<ServiceId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case TaskEvent.TaskCreated created -> Set.of(created.serviceId());
      case TaskEvent.TaskDesired desired -> serviceOf(after, event);
      case TaskEvent.TaskStatusChanged changed -> serviceOf(after, event);
      case ServiceEvent changed ->
          after.tasksOf(new ServiceId(event.id())).isEmpty()
              ? Set.of()
              : Set.of(new ServiceId(event.id()));
      case ClusterEvent.SwarmUpdated updated -> allKeys(after);
      default -> Set.of();
    };
  }

  private static Set<ServiceId> serviceOf(SwarmView view, LoggedEvent event) {
    return view.task(new TaskId(event.id()))
        .filter(
            entry ->
                !entry.value().isWanted()
                    || new SlotContainers(view).hasReusableContainer(new TaskId(event.id())))
        .map(entry -> Set.of(entry.value().serviceId()))
        .orElse(Set.of());
  }

  @Override
  public Set<ServiceId> allKeys(SwarmView view) {
    return new HashSet<>(view.tasksByService().keySet());
  }
}
