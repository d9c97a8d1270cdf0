package io.skep.agent.engine;

import io.skep.model.TaskId;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the logs of tasks from their containers. Containers are found by label, so this also works
 * for ended tasks and after a restart of the daemon.
 *
 * <p>Each log is read on its own virtual thread, which blocks while the sink does.
 */
public final class ContainerLogs implements TaskLogs {
  private final Engine engine;
  private final EngineCalls calls; // runs the readers; interrupts them when Skep stops

  public ContainerLogs(Engine engine, EngineCalls calls) {
    this.engine = engine;
    this.calls = calls;
  }

  @Override
  public AutoCloseable open(TaskId task, LogOptions options, Sink sink) {
    CompletableFuture<Void> reader =
        calls.runWithoutTimeout(
            () -> {
              sink.end(tryToRead(task, options, sink));
              return null;
            });
    if (reader.isCancelled()) {
      sink.end("the daemon stops");
    }
    return () -> reader.cancel(false);
  }

  /** Copies the log to the sink; returns an error message, or null on success. */
  private @Nullable String tryToRead(TaskId task, LogOptions options, Sink sink) {
    try {
      return read(task, options, sink);
    } catch (EngineException e) {
      return e.message();
    }
  }

  private @Nullable String read(TaskId task, LogOptions options, Sink sink) {
    Map<String, @Nullable String> label = Map.of(TaskLabels.TASK_ID, task.value());
    List<ContainerSummary> found = engine.list(label);
    Optional<ContainerView> container =
        found.isEmpty() ? Optional.empty() : engine.inspect(found.getFirst().id());
    if (container.isEmpty()) {
      // The container has been removed. The log ends without an error, as in Swarm.
      return null;
    }
    LogRequest request =
        new LogRequest(
            options.stdout(),
            options.stderr(),
            options.follow(),
            options.since(),
            options.until(),
            options.tail(),
            options.details(),
            container.get().tty());
    engine.logs(
        container.get().id(),
        request,
        (stderr, time, data) ->
            sink.line(
                new LogLine(stderr ? LogLine.Stream.STDERR : LogLine.Stream.STDOUT, time, data)));
    return null;
  }
}
