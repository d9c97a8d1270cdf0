package io.skep.api.run;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.model.TaskId;
import io.skep.orchestrator.oneoff.RunOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;

/** The response to {@code skep run}: one JSON object per line. Blocks on a slow client. */
final class RunStream {
  /** Keep-alives stop proxies from closing the connection, and reveal a dead peer. */
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(10);

  private final SourceQueueWithComplete<ByteString> lines;
  private final CompletableFuture<?> closed;

  private RunStream(SourceQueueWithComplete<ByteString> lines) {
    this.lines = lines;
    this.closed = lines.watchCompletion().toCompletableFuture();
  }

  /** Returns a streaming response, which {@code writer} fills on its own thread. */
  static ApiResponse response(Consumer<RunStream> writer) {
    return ApiResponse.stream(
        200,
        Optional.of("application/x-ndjson"),
        Source.<ByteString>queue(1, OverflowStrategy.backpressure())
            .keepAlive(KEEP_ALIVE_INTERVAL, () -> Json.line(event("alive")))
            .mapMaterializedValue(
                lines ->
                    Thread.ofVirtual().name("run").start(() -> new RunStream(lines).fill(writer))));
  }

  private void fill(Consumer<RunStream> writer) {
    try {
      writer.accept(this);
    } finally {
      lines.complete();
    }
  }

  boolean isClosed() {
    return closed.isDone();
  }

  void sendCreated(TaskId task, String container, String node) {
    send(event("created").put("id", task.value()).put("container", container).put("node", node));
  }

  void sendNotice(String message) {
    send(event("notice").put("message", message));
  }

  void sendStarted() {
    send(event("started"));
  }

  void sendOutput(String stream, byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isText =
        text.indexOf(0) < 0 && Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8));
    send(isText ? event(stream).put("text", text) : event(stream).put("base64", bytes));
  }

  void sendEnded(RunOutcome outcome) {
    send(event("ended").put("exitCode", outcome.exitCode()).put("error", outcome.error()));
  }

  private static ObjectNode event(String type) {
    return Json.object().put("type", type);
  }

  /** Drops the event if the client is gone. */
  private synchronized void send(ObjectNode event) {
    if (!isClosed()) {
      var _ =
          lines.offer(Json.line(event)).handle((taken, gone) -> true).toCompletableFuture().join();
    }
  }
}
