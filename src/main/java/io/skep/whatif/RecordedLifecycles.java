package io.skep.whatif;

import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.whatif.TaskLifecycle.Span;
import io.skep.whatif.TaskPhases.PhaseEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the lifecycle of each task in a past period: how long its phases took and how it ended.
 * In a what-if replay, the tasks of a slot (replica) behave like its recorded tasks, in order. A
 * span is one stay in a phase; its flag says whether a report from the task's node ended it.
 */
final class RecordedLifecycles implements DryRunSwarm.Listener {
  private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  private final TaskPhases phases = new TaskPhases(this::onPhaseChange);
  private final Map<TaskId, TaskLifecycle> lifecycles = new HashMap<>();
  private final Map<Slot, List<TaskLifecycle>> createdBySlot = new HashMap<>();
  private final Map<Slot, TaskLifecycle> lastBySlot = new HashMap<>();
  private final Map<TaskId, TaskLifecycle> predecessors = new HashMap<>();
  private final Map<ServiceId, TaskLifecycle> medianByService = new HashMap<>();
  private final Map<TaskId, ServiceId> services = new HashMap<>();
  private final Map<ServiceId, Map<Phase, List<Duration>>> durationsByService = new HashMap<>();
  private final Map<Phase, List<Duration>> allDurations = new EnumMap<>(Phase.class);
  private final LogTimes times;
  private @Nullable LoggedEvent currentEvent;

  RecordedLifecycles(SwarmView view, Instant start, LogTimes times) {
    this.times = times;
    view.tasks().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            task -> {
              Task value = task.getValue().value();
              services.put(task.getKey(), value.serviceId());
              if (value.isWanted()) { // It should run.
                lastBySlot.put(Slot.of(view, value), lifecycle(task.getKey()));
              }
            });
    phases.begin(view, start);
  }

  private TaskLifecycle lifecycle(TaskId id) {
    return lifecycles.computeIfAbsent(id, key -> new TaskLifecycle());
  }

  @Override
  public void onEvent(SwarmView viewBefore, SwarmView after, LoggedEvent event) {
    currentEvent = event;
    if (event.recorded().event() instanceof TaskCreated task) {
      TaskId id = new TaskId(event.id());
      Slot slot = Slot.of(task);
      services.put(id, task.serviceId());
      createdBySlot.computeIfAbsent(slot, key -> new ArrayList<>()).add(lifecycle(id));
      TaskLifecycle before = lastBySlot.put(slot, lifecycle(id));
      if (before != null) {
        predecessors.put(id, before);
      }
    }
    if (event.recorded().event() instanceof TaskEvent decision) {
      SchedulingRound round = decision instanceof TaskEvent.TaskAssigned to ? to.round() : null;
      lifecycle(new TaskId(event.id()))
          .recordDecision(
              decision,
              round == null ? event.recorded().meta().time() : times.placementTime(round));
    }
    phases.onEvent(after, event);
  }

  private void onPhaseChange(
      TaskId id, @Nullable PhaseEntry previous, @Nullable PhaseEntry entered) {
    if (previous == null || currentEvent == null) {
      return;
    }
    TaskStatus report = reportedStatus(currentEvent);
    Instant now = currentEvent.recorded().meta().time();
    boolean hasEnded = report != null && entered == null && isTerminal(report);
    Span span = new Span(previous.enteredAt(), now, report != null, hasEnded ? report : null);
    lifecycle(id).add(previous.phase(), span);
    if (report == null) {
      return;
    }
    if (previous.phase() == Phase.PREPARING
        && entered != null
        && entered.phase() == Phase.RUNNING) {
      lifecycle(id)
          .add(Phase.STARTING, new Span(now, now, true, null)); // One report skipped STARTING.
    }
    // The medians omit phases that an exit cut short.
    if (!hasEnded || previous.phase() == Phase.STOPPING) {
      ServiceId service = services.get(id);
      if (service != null) {
        durationsByService
            .computeIfAbsent(service, key -> new EnumMap<>(Phase.class))
            .computeIfAbsent(previous.phase(), key -> new ArrayList<>())
            .add(span.length());
      }
      allDurations.computeIfAbsent(previous.phase(), key -> new ArrayList<>()).add(span.length());
    }
  }

  private static boolean isTerminal(TaskStatus status) {
    return status.state() != null && status.state().isTerminal();
  }

  private static @Nullable TaskStatus reportedStatus(LoggedEvent currentEvent) {
    return currentEvent.recorded().event() instanceof TaskStatusChanged changed
            && currentEvent.recorded().meta().principal().kind().equals("node")
        ? changed.status()
        : null;
  }

  /**
   * Ends the recording, which cuts off the phases in progress. A running task is expected to end
   * like its predecessor in the slot, unless it has already run for longer.
   */
  void end(Instant end) {
    phases
        .currentPhases()
        .forEach(
            (id, entered) -> {
              Span known = new Span(entered.enteredAt(), end, false, null);
              Span expected =
                  entered.phase() == Phase.RUNNING && predecessors.containsKey(id)
                      ? predecessors.get(id).runUntilExit().orElse(known)
                      : known;
              lifecycle(id)
                  .add(
                      entered.phase(),
                      expected.length().compareTo(known.length()) > 0
                          ? expected.startingAt(entered.enteredAt())
                          : known);
            });
    Map<ServiceId, List<TaskLifecycle>> byService = new HashMap<>();
    lifecycles.forEach(
        (id, lifecycle) -> {
          ServiceId service = services.get(id);
          if (service != null) {
            byService.computeIfAbsent(service, key -> new ArrayList<>()).add(lifecycle);
          }
        });
    byService.forEach((service, all) -> medianByService.put(service, median(all)));
    durationsByService.values().forEach(phase -> phase.values().forEach(Collections::sort));
    allDurations.values().forEach(Collections::sort);
  }

  /** Returns the median lifecycle, ordered by how long the task ran until it exited on its own. */
  private static TaskLifecycle median(List<TaskLifecycle> lifecycles) {
    return lifecycles.stream()
        .sorted(
            Comparator.comparing(
                lifecycle -> lifecycle.runUntilExit().map(Span::length).orElse(FOREVER)))
        .toList()
        .get(lifecycles.size() / 2);
  }

  TaskLifecycle ofInitialTask(TaskId id) {
    return lifecycles.getOrDefault(id, new TaskLifecycle());
  }

  /** Returns the lifecycle of the slot's n-th created task, counted from 0. */
  Optional<TaskLifecycle> nthCreated(Slot slot, int number) {
    List<TaskLifecycle> all = createdBySlot.getOrDefault(slot, List.of());
    return number < all.size() ? Optional.of(all.get(number)) : Optional.empty();
  }

  /** For a task that was not recorded: the slot's last lifecycle, or the service's median. */
  TaskLifecycle forUnrecordedTask(Slot slot) {
    TaskLifecycle before = lastBySlot.get(slot);
    return before == null
        ? medianByService.getOrDefault(slot.service(), new TaskLifecycle())
        : before;
  }

  /** Returns how the service's median task exited on its own; empty if most tasks did not. */
  Optional<Span> typicalEnd(ServiceId service) {
    return Optional.ofNullable(medianByService.get(service)).flatMap(TaskLifecycle::runUntilExit);
  }

  /** Returns the median duration of a phase for the service, or else for all services. */
  Duration medianDuration(ServiceId service, Phase phase) {
    List<Duration> own =
        durationsByService.getOrDefault(service, Map.of()).getOrDefault(phase, List.of());
    List<Duration> all = own.isEmpty() ? allDurations.getOrDefault(phase, List.of()) : own;
    return all.isEmpty() ? Duration.ZERO : all.get(all.size() / 2);
  }
}
