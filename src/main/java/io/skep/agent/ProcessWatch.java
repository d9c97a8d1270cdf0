package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.host.ContainerProcesses;
import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.agent.store.StoredTask;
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
  private static final int GRACE_POLLS = 2;

  /** The same for a job or a task that is being stopped, on which no client depends. */
  private static final int LONG_GRACE_POLLS = 15;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** An exit report for the managers. Not stored locally, as the engine's report replaces it. */
  record ProcessReport(TaskReport report) implements AgentMessage {}

  /** {@code causeIndex} is the log index of the event that set {@code desired}; reports cite it. */
  private record TrackedTask(TaskState desired, long causeIndex, @Nullable TaskStatus status) {}

  private final ContainerProcesses processes;
  private final Consumer<Map<String, ContainerProcess>> listener;
  private final Map<TaskId, TrackedTask> tasks = new ConcurrentHashMap<>();

  // Changed only by the polling thread.
  private volatile Map<TaskId, ContainerProcess> running = Map.of();
  private final Map<TaskId, ContainerProcess> finished = new HashMap<>();
  private final Map<TaskId, Integer> missedPolls = new HashMap<>();
  private @Nullable Map<String, ContainerProcess> lastPublished;

  /** The status of each task when its exit was reported. A newer status requires a new report. */
  private final Map<TaskId, TaskStatus> statusAtExitReport = new HashMap<>();

  /** The listener gets the processes by task ID whenever they change. */
  ProcessWatch(ContainerProcesses processes, Consumer<Map<String, ContainerProcess>> listener) {
    this.processes = processes;
    this.listener = listener;
  }

  /** Starts a watch that polls once a second, until {@code calls} is closed. */
  static ProcessWatch start(
      EngineCalls calls,
      InstantSource clock,
      ContainerNetworks networks,
      ActorRef<AgentMessage> agent) {
    ProcessWatch watch = new ProcessWatch(new ContainerProcesses(), networks::setTaskProcesses);
    var _ =
        calls.runWithoutTimeout(
            () -> {
              while (true) {
                Thread.sleep(POLL_INTERVAL);
                watch
                    .poll(clock.instant())
                    .forEach(report -> agent.tell(new ProcessReport(report)));
              }
            });
    return watch;
  }

  void restore(StoredTask stored) {
    onAssigned(stored.task());
    onReported(stored.task().id(), stored.status());
  }

  void onAssigned(AssignedTask task) {
    onAssigned(task.id(), task.desired(), task.causeIndex());
  }

  void onAssigned(TaskId task, TaskState desired, long causeIndex) {
    tasks.compute(
        task, (_, old) -> new TrackedTask(desired, causeIndex, old == null ? null : old.status()));
  }

  void onReported(TaskId task, TaskStatus status) {
    tasks.computeIfPresent(
        task, (_, old) -> new TrackedTask(old.desired(), old.causeIndex(), status));
  }

  void forget(TaskId task) {
    tasks.remove(task);
  }

  /** Whether the container of a running task had a process at the last poll. */
  boolean hasRunningContainer() {
    return running.values().stream().anyMatch(ContainerProcess::isRunning);
  }

  /** Checks the processes, and returns the reports to send. May block. */
  List<TaskReport> poll(Instant now) {
    Map<TaskId, TrackedTask> snapshot = Map.copyOf(tasks);
    running = processes.refresh(processesToWatch(snapshot));
    publish();
    return collectReports(snapshot, now);
  }

  private Map<TaskId, ContainerProcess> processesToWatch(Map<TaskId, TrackedTask> snapshot) {
    Map<TaskId, ContainerProcess> watched = new HashMap<>();
    finished.keySet().retainAll(snapshot.keySet());
    snapshot.forEach(
        (task, tracked) -> {
          TaskStatus status = tracked.status();
          ContainerStatus container = status == null ? null : status.containerStatus();
          ContainerProcess process = running.get(task);
          if (status == null
              || container == null
              || status.state() != TaskState.RUNNING
              || status.wasStoppedByUser()) {
            if (process != null) {
              finished.put(task, process.asEnded());
            }
          } else if (process != null) {
            watched.put(task, process);
          } else {
            processes
                .find(Objects.requireNonNullElse(container.containerId(), ""), container.pid())
                .ifPresent(found -> watched.put(task, found));
          }
        });
    return watched;
  }

  private void publish() {
    Map<String, ContainerProcess> all = new HashMap<>();
    finished.forEach((task, process) -> all.put(task.value(), process));
    running.forEach((task, process) -> all.put(task.value(), process));
    if (!all.equals(lastPublished)) {
      listener.accept(Map.copyOf(all));
      lastPublished = all;
    }
  }

  private List<TaskReport> collectReports(Map<TaskId, TrackedTask> snapshot, Instant now) {
    List<TaskReport> reports = new ArrayList<>();
    missedPolls.keySet().retainAll(running.keySet());
    statusAtExitReport.keySet().retainAll(running.keySet());
    running.forEach(
        (task, process) -> {
          TrackedTask tracked = Objects.requireNonNull(snapshot.get(task));
          TaskStatus status = Objects.requireNonNull(tracked.status());
          int misses = missedPolls.getOrDefault(task, 0);
          int gracePolls = tracked.desired() == TaskState.RUNNING ? GRACE_POLLS : LONG_GRACE_POLLS;
          // Report an exit after the grace polls; withdraw the report if the process is back.
          if (process.isRunning()) {
            missedPolls.remove(task);
            if (statusAtExitReport.remove(task) != null) {
              reports.add(
                  new TaskReport(task, status.withError(now, status.err()), tracked.causeIndex()));
            }
          } else if (misses + 1 < gracePolls) {
            missedPolls.put(task, misses + 1);
          } else if (!status.equals(statusAtExitReport.put(task, status))) {
            TaskStatus ended = status.withError(now, TaskStatus.CONTAINER_ENDED);
            reports.add(new TaskReport(task, ended, tracked.causeIndex()));
          }
        });
    return reports;
  }
}
