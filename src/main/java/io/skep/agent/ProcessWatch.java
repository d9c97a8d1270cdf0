package io.skep.agent;

import io.skep.agent.ContainerProcesses.Seen;
import io.skep.agent.engine.EngineCalls;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Polls the host's processes to detect containers that have exited while the Docker Engine is hung
 * or stopped and cannot say so. Such a task is reported with the error {@link
 * TaskStatus#CONTAINER_ENDED}; the leader decides what follows. One thread polls, and any thread
 * may update the tasks.
 */
final class ProcessWatch {
  /** How many polls must miss a process, so that the engine can report the exit code first. */
  private static final int PATIENCE = 2;

  /** The same limit for a job or a task that is being stopped, which no client depends on. */
  private static final int LONG_PATIENCE = 15;

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A report for the managers. It is not stored locally, because the engine's will replace it. */
  record Found(TaskReport report) implements AgentMessage {}

  private record Known(TaskState desired, long cause, @Nullable TaskStatus status) {}

  private final ContainerProcesses processes;
  private final Consumer<Map<String, Seen>> listener;
  private final Map<TaskId, Known> tasks = new ConcurrentHashMap<>();

  // Changed only by the polling thread.
  private volatile Map<TaskId, Seen> running = Map.of();
  private final Map<TaskId, Seen> finished = new HashMap<>();
  private final Map<TaskId, Integer> missed = new HashMap<>();
  private @Nullable Map<String, Seen> told;

  /** The status of each task when its exit was reported. A newer status requires a new report. */
  private final Map<TaskId, TaskStatus> reported = new HashMap<>();

  /** Creates a watch whose listener gets the processes by task ID whenever they change. */
  ProcessWatch(ContainerProcesses processes, Consumer<Map<String, Seen>> listener) {
    this.processes = processes;
    this.listener = listener;
  }

  /** Starts a watch that polls once a second, until {@code calls} is closed. */
  static ProcessWatch start(
      EngineCalls calls,
      InstantSource clock,
      ContainerNetworks networks,
      ActorRef<AgentMessage> agent) {
    ProcessWatch watch = new ProcessWatch(new ContainerProcesses(), networks::watch);
    var _ =
        calls.free(
            () -> {
              while (true) {
                Thread.sleep(INTERVAL);
                watch.look(clock.instant()).forEach(report -> agent.tell(new Found(report)));
              }
            });
    return watch;
  }

  void restore(StoredTask stored) {
    assigned(stored.task());
    reported(stored.task().id(), stored.status());
  }

  void assigned(AssignedTask task) {
    assigned(task.id(), task.desired(), task.causeIndex());
  }

  void assigned(TaskId task, TaskState desired, long cause) {
    tasks.compute(task, (_, old) -> new Known(desired, cause, old == null ? null : old.status()));
  }

  void reported(TaskId task, TaskStatus status) {
    tasks.computeIfPresent(task, (_, old) -> new Known(old.desired(), old.cause(), status));
  }

  void forget(TaskId task) {
    tasks.remove(task);
  }

  /** Whether the container of a running task had a process at the last poll. */
  boolean hasRunningContainer() {
    return running.values().stream().anyMatch(Seen::runs);
  }

  /** Checks the processes, and returns the reports to send. May block. */
  List<TaskReport> look(Instant now) {
    Map<TaskId, Known> known = Map.copyOf(tasks);
    running = processes.refresh(watched(known));
    tellListener();
    return reports(known, now);
  }

  private Map<TaskId, Seen> watched(Map<TaskId, Known> known) {
    Map<TaskId, Seen> watched = new HashMap<>();
    finished.keySet().retainAll(known.keySet());
    known.forEach(
        (task, it) -> {
          TaskStatus status = it.status();
          ContainerStatus container = status == null ? null : status.containerStatus();
          Seen seen = running.get(task);
          if (status == null
              || container == null
              || status.state() != TaskState.RUNNING
              || status.wasStoppedByUser()) {
            if (seen != null) {
              finished.put(task, seen.ended());
            }
          } else if (seen != null) {
            watched.put(task, seen);
          } else {
            processes
                .find(Objects.requireNonNullElse(container.containerId(), ""), container.pid())
                .ifPresent(found -> watched.put(task, found));
          }
        });
    return watched;
  }

  private void tellListener() {
    Map<String, Seen> all = new HashMap<>();
    finished.forEach((task, seen) -> all.put(task.value(), seen));
    running.forEach((task, seen) -> all.put(task.value(), seen));
    if (!all.equals(told)) {
      listener.accept(Map.copyOf(all));
      told = all;
    }
  }

  private List<TaskReport> reports(Map<TaskId, Known> known, Instant now) {
    List<TaskReport> reports = new ArrayList<>();
    missed.keySet().retainAll(running.keySet());
    reported.keySet().retainAll(running.keySet());
    running.forEach(
        (task, seen) -> {
          Known it = Objects.requireNonNull(known.get(task));
          TaskStatus status = Objects.requireNonNull(it.status());
          int before = missed.getOrDefault(task, 0);
          int patience = it.desired() == TaskState.RUNNING ? PATIENCE : LONG_PATIENCE;
          if (seen.runs()) {
            missed.remove(task);
            if (reported.remove(task) != null) {
              reports.add(new TaskReport(task, status.withError(now, status.err()), it.cause()));
            }
          } else if (before + 1 < patience) {
            missed.put(task, before + 1);
          } else if (!status.equals(reported.put(task, status))) {
            TaskStatus ended = status.withError(now, TaskStatus.CONTAINER_ENDED);
            reports.add(new TaskReport(task, ended, it.cause()));
          }
        });
    return reports;
  }
}
