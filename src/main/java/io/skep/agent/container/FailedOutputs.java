package io.skep.agent.container;

import io.skep.agent.engine.ContainerView;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.LogRequest;
import io.skep.model.TaskId;
import io.skep.model.spec.LastOutputLabel;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskOutput;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the last log lines of a task when it fails, and caches them until the leader asks for them.
 * By then the container may be gone, because old tasks are deleted quickly, and there may be no
 * leader for a while. Thread-safe.
 */
public final class FailedOutputs {
  private static final int MAX_CACHED_TASKS = 128;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** How long output stays cached after it was sent, in case the leader fails before storing it. */
  private static final Duration RETENTION_AFTER_SEND = Duration.ofMinutes(1);

  private static final Set<String> READABLE_LOG_DRIVERS =
      Set.of("", "json-file", "local", "journald");

  private static final TaskOutput NOT_STARTED = TaskOutput.missing("its container did not start");

  private final Engine engine;
  private final EngineCalls calls;
  private final SequencedMap<TaskId, CompletableFuture<TaskOutput>> cache = new LinkedHashMap<>();

  public FailedOutputs(Engine engine, EngineCalls calls) {
    this.engine = engine;
    this.calls = calls;
  }

  /** Starts reading, by container ID if known, as the next task may rename the container. */
  public synchronized void capture(AssignedTask task, TaskStatus status) {
    if (LastOutputLabel.allowsStoring(task.serviceLabels()) && !cache.containsKey(task.id())) {
      cache.put(
          task.id(),
          String.valueOf(status.err()).startsWith(TaskWork.START_FAILED_PREFIX)
              ? CompletableFuture.completedFuture(NOT_STARTED)
              : readAsync(status.hasContainerId() ? status.containerId() : task.name()));
      if (cache.size() > MAX_CACHED_TASKS) {
        cache.pollFirstEntry();
      }
    }
  }

  /** Completes when the read of the task's logs has ended; with true if it succeeded. */
  public CompletableFuture<Boolean> awaitCapture(TaskId task) {
    CompletableFuture<TaskOutput> capture = cachedFor(task);
    return capture == null
        ? CompletableFuture.completedFuture(false)
        : capture.handle((output, error) -> error == null);
  }

  /** Answers from the cache, or else from the container. Fails if the engine does not respond. */
  public CompletableFuture<AgentAnswer> answer(AgentQuestion.ReadOutput request) {
    CompletableFuture<TaskOutput> cached = cachedFor(request.task());
    if (cached == null) {
      return readAsync(request.container()).thenApply(AgentAnswer.Output::new);
    }
    CompletableFuture.delayedExecutor(RETENTION_AFTER_SEND.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> forget(request.task()));
    return cached
        .exceptionallyCompose(error -> readAsync(request.container()))
        .thenApply(AgentAnswer.Output::new);
  }

  private synchronized @Nullable CompletableFuture<TaskOutput> cachedFor(TaskId task) {
    return cache.get(task);
  }

  private synchronized void forget(TaskId task) {
    cache.keySet().remove(task);
  }

  /** Uses the queue for long calls, so that reading does not delay the start of the next task. */
  private CompletableFuture<TaskOutput> readAsync(String container) {
    return calls.runSlowCall(
        READ_TIMEOUT,
        () ->
            engine
                .inspect(container)
                .map(this::read)
                .orElseGet(() -> TaskOutput.missing("its container was removed first")));
  }

  private TaskOutput read(ContainerView container) {
    boolean isReused = ReusedContainer.originalTaskId(container).isPresent();
    if (container.startedAt() == null) {
      return NOT_STARTED;
    }
    OutputTail tail = new OutputTail();
    String problem = null;
    // A container that was reused from an earlier task also has that task's output.
    Instant since = isReused ? container.startedAt() : null;
    try {
      engine.logs(
          container.id(),
          new LogRequest(
              true, true, false, since, null, OutputTail.TAIL_CHUNKS, false, container.tty()),
          tail);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      problem = "the engine says: " + e.message();
    }
    List<TaskOutput.Line> lines = tail.lines();
    if (problem == null && !READABLE_LOG_DRIVERS.contains(container.logDriver())) {
      problem = "the log driver " + container.logDriver() + " gave no lines";
    }
    String healthOutput = container.failedCheckOutput().strip();
    return new TaskOutput(
        lines,
        tail.isTruncated(),
        healthOutput.isEmpty() ? null : healthOutput,
        lines.isEmpty() ? problem : null);
  }
}
