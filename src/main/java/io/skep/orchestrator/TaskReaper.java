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
 * and a slot's oldest ended tasks beyond the history limit.
 *
 * <p>Keeps the newest task of each slot, the task whose container the next one {@linkplain
 * SlotContainers reuses}, and all tasks created by an update in progress, because its progress is
 * derived from them. A scheduled job keeps as many runs as the history limit allows, each with its
 * own history.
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
    Plan.Draft draft = new Plan.Draft();
    Service service = view.service(id).map(Versioned::value).orElse(null);
    List<SlotTasks> slots =
        service != null && service.spec().isGlobal()
            ? SlotTasks.byNode(view, id)
            : SlotTasks.byNumber(view, id);
    long limit = service == null ? 0 : HistoryLength.of(limits, view, service);
    if (service != null && Schedule.isAsked(service.spec())) {
      slots = ofKeptRuns(view, id, slots, draft);
    }
    for (SlotTasks slot : slots) {
      forgetRemoved(slot, draft);
      if (service != null) {
        forgetOldest(new SlotContainers(view), slot, service, limit, draft);
      }
    }
    return draft.done();
  }

  /** Splits the slots by run for the most recent runs, and removes the tasks of older runs. */
  private List<SlotTasks> ofKeptRuns(
      SwarmView view, ServiceId id, List<SlotTasks> slots, Plan.Draft draft) {
    Versioned<Service> job = view.service(id).orElseThrow();
    long present = job.value().revision();
    long oldest =
        LongStream.concat(
                LongStream.of(present),
                slots.stream()
                    .flatMap(slot -> slot.tasks().stream())
                    .mapToLong(task -> task.task().revision()))
            .distinct()
            .boxed()
            .sorted(Comparator.reverseOrder())
            .limit(HistoryLength.ofRuns(limits, view, job.value()))
            .reduce(present, Math::min);
    boolean crowded = view.tasks().size() > limits.most(Limit.ENDED_TASKS);
    List<SlotTasks> kept = new ArrayList<>();
    for (SlotTasks slot : slots) {
      Map<Long, List<SlotTask>> runs = new TreeMap<>();
      slot.tasks()
          .forEach(
              task ->
                  runs.computeIfAbsent(task.task().revision(), run -> new ArrayList<>()).add(task));
      runs.forEach(
          (run, tasks) -> {
            int stay = run < oldest ? 0 : run < present && crowded ? 1 : tasks.size();
            tasks.subList(0, tasks.size() - stay).stream()
                .filter(TaskReaper::isOver)
                .forEach(task -> draft.tell(task.id(), new RemoveTask(), job.desiredIndex()));
            if (stay > 0) {
              kept.add(
                  new SlotTasks(slot.slot(), tasks.subList(tasks.size() - stay, tasks.size())));
            }
          });
    }
    return kept;
  }

  private static boolean isOver(SlotTask task) {
    return (task.hasEnded() && !task.isWanted()) || task.willNeverRun();
  }

  private static void forgetRemoved(SlotTasks slot, Plan.Draft draft) {
    for (SlotTask task : slot.tasks()) {
      TaskState state = task.task().state();
      if (task.task().desired() == TaskState.REMOVE
          && (state.compareTo(TaskState.ASSIGNED) < 0 || state.isTerminal())) {
        draft.tell(task.id(), new RemoveTask(), task.entry().index());
      }
    }
  }

  private static void forgetOldest(
      SlotContainers containers, SlotTasks slot, Service service, long limit, Plan.Draft draft) {
    List<SlotTask> kept =
        slot.tasks().stream().filter(task -> task.task().desired() != TaskState.REMOVE).toList();
    long surplus = kept.size() - limit;
    for (SlotTask task : kept) {
      if (surplus <= 0 || task.equals(kept.getLast())) {
        return;
      }
      if (isOver(task) && !isProgress(task, service) && !containers.isHolder(task.id())) {
        draft.tell(task.id(), new RemoveTask(), kept.getLast().entry().createdIndex());
        surplus--;
      }
    }
  }

  private static boolean isProgress(SlotTask task, Service service) {
    UpdateStatus status = service.updateStatus();
    return status != null
        && (UpdateState.UPDATING.is(status.state())
            || UpdateState.ROLLBACK_STARTED.is(status.state()))
        && task.isMadeByUpdate()
        && task.task().revision() == service.revision();
  }

  @Override
  public Set<ServiceId> touched(SwarmView before, SwarmView after, LoggedEvent event) {
    return switch (event.recorded().event()) {
      case TaskEvent.TaskCreated created -> Set.of(created.serviceId());
      case TaskEvent.TaskDesired desired -> serviceOf(after, event);
      case TaskEvent.TaskStatusChanged changed -> serviceOf(after, event);
      case ServiceEvent changed ->
          after.tasksOf(new ServiceId(event.id())).isEmpty()
              ? Set.of()
              : Set.of(new ServiceId(event.id()));
      case ClusterEvent.SwarmUpdated updated -> all(after);
      default -> Set.of();
    };
  }

  private static Set<ServiceId> serviceOf(SwarmView view, LoggedEvent event) {
    return view.task(new TaskId(event.id()))
        .filter(
            entry ->
                !entry.value().isWanted()
                    || new SlotContainers(view).isHolder(new TaskId(event.id())))
        .map(entry -> Set.of(entry.value().serviceId()))
        .orElse(Set.of());
  }

  @Override
  public Set<ServiceId> all(SwarmView view) {
    return new HashSet<>(view.tasksByService().keySet());
  }
}
