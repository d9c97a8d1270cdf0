package io.skep.agent;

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
final class FailedOutputs {
  private static final int MOST = 128;
  private static final Duration READING = Duration.ofSeconds(10);

  /** How long output stays cached after it was sent, in case the leader fails before storing it. */
  private static final Duration AFTER_ANSWER = Duration.ofMinutes(1);

  private static final Set<String> READABLE = Set.of("", "json-file", "local", "journald");

  private static final TaskOutput NOT_STARTED = TaskOutput.missing("its container did not start");

  private final Engine engine;
  private final EngineCalls calls;
  private final SequencedMap<TaskId, CompletableFuture<TaskOutput>> held = new LinkedHashMap<>();

  FailedOutputs(Engine engine, EngineCalls calls) {
    this.engine = engine;
    this.calls = calls;
  }

  /** Starts reading in the background. Prefers the container's ID: the next task may rename it. */
  synchronized void failed(AssignedTask task, TaskStatus status) {
    if (LastOutputLabel.allows(task.serviceLabels()) && !held.containsKey(task.id())) {
      held.put(
          task.id(),
          String.valueOf(status.err()).startsWith(TaskWork.START_FAILED)
              ? CompletableFuture.completedFuture(NOT_STARTED)
              : reading(status.namesContainer() ? status.containerId() : task.name()));
      if (held.size() > MOST) {
        held.pollFirstEntry();
      }
    }
  }

  /** Completes when the task's logs are no longer being read; true if they were read. */
  CompletableFuture<Boolean> finished(TaskId task) {
    CompletableFuture<TaskOutput> reading = heldFor(task);
    return reading == null
        ? CompletableFuture.completedFuture(false)
        : reading.handle((output, why) -> why == null);
  }

  /** Answers from the cache, or else from the container. Fails if the engine does not respond. */
  CompletableFuture<AgentAnswer> answer(AgentQuestion.ReadOutput question) {
    CompletableFuture<TaskOutput> known = heldFor(question.task());
    if (known == null) {
      return reading(question.container()).thenApply(AgentAnswer.Output::new);
    }
    CompletableFuture.delayedExecutor(AFTER_ANSWER.toSeconds(), TimeUnit.SECONDS)
        .execute(() -> forget(question.task()));
    return known
        .exceptionallyCompose(why -> reading(question.container()))
        .thenApply(AgentAnswer.Output::new);
  }

  private synchronized @Nullable CompletableFuture<TaskOutput> heldFor(TaskId task) {
    return held.get(task);
  }

  private synchronized void forget(TaskId task) {
    held.keySet().remove(task);
  }

  /** Uses the queue for long calls, so that reading does not delay the start of the next task. */
  private CompletableFuture<TaskOutput> reading(String container) {
    return calls.runLong(
        READING,
        () ->
            engine
                .inspect(container)
                .map(this::read)
                .orElseGet(() -> TaskOutput.missing("its container was removed first")));
  }

  private TaskOutput read(ContainerView container) {
    boolean isReused = ReusedContainer.firstTask(container).isPresent();
    if (container.startedAt() == null) {
      return NOT_STARTED;
    }
    OutputTail tail = new OutputTail();
    String trouble = null;
    Instant since = isReused ? container.startedAt() : null;
    try {
      engine.logs(
          container.id(),
          new LogRequest(true, true, false, since, null, OutputTail.PIECES, false, container.tty()),
          tail);
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      trouble = "the engine says: " + e.words();
    }
    List<TaskOutput.Line> lines = tail.lines();
    if (trouble == null && !READABLE.contains(container.logDriver())) {
      trouble = "the log driver " + container.logDriver() + " gave no lines";
    }
    String check = container.failedCheck().strip();
    return new TaskOutput(
        lines, tail.isCut(), check.isEmpty() ? null : check, lines.isEmpty() ? trouble : null);
  }
}
