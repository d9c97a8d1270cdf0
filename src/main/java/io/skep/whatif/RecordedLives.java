package io.skep.whatif;

import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.TrialSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.whatif.TaskLife.Span;
import io.skep.whatif.TaskPhases.Entered;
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
 * Records the lifecycle of each task in the recorded period: how long its phases took and how it
 * ended. In a what-if replay, the tasks of a slot behave like that slot's recorded tasks, in order.
 */
final class RecordedLives implements TrialSwarm.Listener {
  private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

  private final TaskPhases phases = new TaskPhases(this::changed);
  private final Map<TaskId, TaskLife> lives = new HashMap<>();
  private final Map<Slot, List<TaskLife>> created = new HashMap<>();
  private final Map<Slot, TaskLife> last = new HashMap<>();
  private final Map<TaskId, TaskLife> previous = new HashMap<>();
  private final Map<ServiceId, TaskLife> typical = new HashMap<>();
  private final Map<TaskId, ServiceId> services = new HashMap<>();
  private final Map<ServiceId, Map<Phase, List<Duration>>> lengths = new HashMap<>();
  private final Map<Phase, List<Duration>> allLengths = new EnumMap<>(Phase.class);
  private final LogTimes times;
  private @Nullable LoggedEvent event;

  RecordedLives(SwarmView view, Instant start, LogTimes times) {
    this.times = times;
    view.tasks().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            task -> {
              Task value = task.getValue().value();
              services.put(task.getKey(), value.serviceId());
              if (value.isWanted()) {
                last.put(Slot.of(view, value), life(task.getKey()));
              }
            });
    phases.begin(view, start);
  }

  private TaskLife life(TaskId id) {
    return lives.computeIfAbsent(id, first -> new TaskLife());
  }

  @Override
  public void happened(SwarmView earlier, SwarmView after, LoggedEvent next) {
    event = next;
    if (next.recorded().event() instanceof TaskCreated task) {
      TaskId id = new TaskId(next.id());
      Slot slot = Slot.of(task);
      services.put(id, task.serviceId());
      created.computeIfAbsent(slot, first -> new ArrayList<>()).add(life(id));
      TaskLife before = last.put(slot, life(id));
      if (before != null) {
        previous.put(id, before);
      }
    }
    if (next.recorded().event() instanceof TaskEvent decision) {
      SchedulingRound round = decision instanceof TaskEvent.TaskAssigned to ? to.round() : null;
      life(new TaskId(next.id()))
          .decided(decision, round == null ? next.recorded().meta().time() : times.of(round));
    }
    phases.follow(after, next);
  }

  private void changed(TaskId id, @Nullable Entered left, @Nullable Entered entered) {
    if (left == null || event == null) {
      return;
    }
    TaskStatus report = reported(event);
    Instant now = event.recorded().meta().time();
    boolean over = report != null && entered == null && isTerminal(report);
    Span span = new Span(left.at(), now, report != null, over ? report : null);
    life(id).add(left.phase(), span);
    if (report == null) {
      return;
    }
    if (left.phase() == Phase.PREPARING && entered != null && entered.phase() == Phase.RUNNING) {
      life(id).add(Phase.STARTING, new Span(now, now, true, null)); // One report skipped STARTING.
    }
    if (!over || left.phase() == Phase.STOPPING) {
      ServiceId service = services.get(id);
      if (service != null) {
        lengths
            .computeIfAbsent(service, first -> new EnumMap<>(Phase.class))
            .computeIfAbsent(left.phase(), first -> new ArrayList<>())
            .add(span.length());
      }
      allLengths.computeIfAbsent(left.phase(), first -> new ArrayList<>()).add(span.length());
    }
  }

  private static boolean isTerminal(TaskStatus status) {
    return status.state() != null && status.state().isTerminal();
  }

  /** Returns the status in a node's report; null for any other event. */
  private static @Nullable TaskStatus reported(LoggedEvent event) {
    return event.recorded().event() instanceof TaskStatusChanged changed
            && event.recorded().meta().principal().kind().equals("node")
        ? changed.status()
        : null;
  }

  /**
   * Ends the recording, which cuts off the phases in progress. A running task is expected to end
   * like its predecessor in the slot, unless it has already run for longer.
   */
  void end(Instant end) {
    phases
        .present()
        .forEach(
            (id, entered) -> {
              Span known = new Span(entered.at(), end, false, null);
              Span expected =
                  entered.phase() == Phase.RUNNING && previous.containsKey(id)
                      ? previous.get(id).ownEnd().orElse(known)
                      : known;
              life(id)
                  .add(
                      entered.phase(),
                      expected.length().compareTo(known.length()) > 0
                          ? expected.startingAt(entered.at())
                          : known);
            });
    Map<ServiceId, List<TaskLife>> byService = new HashMap<>();
    lives.forEach(
        (id, life) -> {
          ServiceId service = services.get(id);
          if (service != null) {
            byService.computeIfAbsent(service, first -> new ArrayList<>()).add(life);
          }
        });
    byService.forEach((service, all) -> typical.put(service, median(all)));
    lengths.values().forEach(phase -> phase.values().forEach(Collections::sort));
    allLengths.values().forEach(Collections::sort);
  }

  /** Returns the median by the time until the task exited on its own. */
  private static TaskLife median(List<TaskLife> lives) {
    return lives.stream()
        .sorted(Comparator.comparing(life -> life.ownEnd().map(Span::length).orElse(FOREVER)))
        .toList()
        .get(lives.size() / 2);
  }

  /** Returns the lifecycle of a task that existed at the start. */
  TaskLife of(TaskId id) {
    return lives.getOrDefault(id, new TaskLife());
  }

  /** Returns the lifecycle of the slot's n-th created task, counted from 0. */
  Optional<TaskLife> created(Slot slot, int number) {
    List<TaskLife> all = created.getOrDefault(slot, List.of());
    return number < all.size() ? Optional.of(all.get(number)) : Optional.empty();
  }

  /** For a task that was not recorded: the slot's last lifecycle, or the service's median. */
  TaskLife expected(Slot slot) {
    TaskLife before = last.get(slot);
    return before == null ? typical.getOrDefault(slot.service(), new TaskLife()) : before;
  }

  /** Returns how the service's median task exited on its own; empty if most tasks did not. */
  Optional<Span> typicalEnd(ServiceId service) {
    return Optional.ofNullable(typical.get(service)).flatMap(TaskLife::ownEnd);
  }

  /** Returns the median duration of a phase for the service, or else for all services. */
  Duration usual(ServiceId service, Phase phase) {
    List<Duration> own = lengths.getOrDefault(service, Map.of()).getOrDefault(phase, List.of());
    List<Duration> all = own.isEmpty() ? allLengths.getOrDefault(phase, List.of()) : own;
    return all.isEmpty() ? Duration.ZERO : all.get(all.size() / 2);
  }
}
