package io.skep.api.task;

import io.skep.api.json.GoTime;
import io.skep.model.TaskId;
import io.skep.protocol.LogLine;
import io.skep.protocol.LogOptions;
import io.skep.protocol.TaskLogs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams the complete logs of tasks as text, one task after another, with backpressure. */
final class LogDownload {
  private static final Logger LOG = LoggerFactory.getLogger(LogDownload.class);
  // stdout and stderr, without following or limits
  private static final LogOptions ALL = new LogOptions(true, true, false, null, null, -1);
  private static final int BUFFERED_LINES = 64;

  private LogDownload() {}

  /** {@code tasks} maps each task to the name that prefixes its lines. */
  static Source<ByteString, ?> of(
      TaskLogs logs, Map<TaskId, String> tasks, Executor blockingExecutor) {
    return Source.from(List.copyOf(tasks.entrySet()))
        .flatMapConcat(
            task ->
                Source.<ByteString>queue(BUFFERED_LINES, OverflowStrategy.backpressure())
                    .mapMaterializedValue(
                        out -> {
                          blockingExecutor.execute(
                              () -> open(logs, task.getKey(), task.getValue(), out));
                          return NotUsed.getInstance();
                        }));
  }

  private static void open(
      TaskLogs logs, TaskId task, String name, SourceQueueWithComplete<ByteString> out) {
    AutoCloseable reader =
        logs.open(
            task,
            ALL,
            new TaskLogs.Sink() {
              @Override
              public void line(LogLine line) {
                push(GoTime.formatFixed(line.time()) + " " + name + " | " + text(line));
              }

              @Override
              public void end(@Nullable String error) {
                if (error != null) {
                  push("The log of " + name + " is not complete: " + error);
                }
                out.complete();
              }

              private void push(String line) {
                out.offer(ByteString.fromString(line + "\n"))
                    .handle((result, gone) -> result)
                    .toCompletableFuture()
                    .join();
              }
            });
    out.watchCompletion().whenComplete((done, failure) -> close(reader));
  }

  /** Returns the line's text without its line terminator. */
  static String text(LogLine line) {
    String text = new String(line.data(), StandardCharsets.UTF_8);
    int end = text.endsWith("\r\n") ? 2 : text.endsWith("\n") ? 1 : 0;
    return text.substring(0, text.length() - end);
  }

  static void close(AutoCloseable reader) {
    try {
      reader.close();
    } catch (Exception e) {
      LOG.warn("cannot close the reader of a task's log", e);
    }
  }
}
