package io.skep.api.proxy;

import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.ResponseHead;
import java.io.IOException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;

/** A streaming HTTP response from Docker Engine. */
public final class EngineStream implements AutoCloseable {

  private static final int BUFFERED_CHUNKS = 4;

  private final ResponseHead head;
  private final Duplex engine;
  private final MessageInput input;
  private final BodyFraming framing;

  EngineStream(ResponseHead head, Duplex engine, MessageInput input, BodyFraming framing) {
    this.head = head;
    this.engine = engine;
    this.input = input;
    this.framing = framing;
  }

  public ResponseHead head() {
    return head;
  }

  /**
   * Returns the body, which can be read once. Cancelling the source closes the connection. The
   * source fails if the engine closes the connection early.
   */
  public Source<ByteString, NotUsed> body() {
    return Source.<ByteString>queue(BUFFERED_CHUNKS, OverflowStrategy.backpressure())
        .mapMaterializedValue(
            queue -> {
              queue.watchCompletion().whenComplete((done, failure) -> engine.close());
              Thread.ofVirtual().name("engine-stream").start(() -> pump(queue));
              return NotUsed.notUsed();
            });
  }

  /** Blocks until the body ends, and discards it. */
  public void awaitEnd() throws IOException {
    input.decodeBody(framing, chunk -> {});
  }

  private void pump(SourceQueueWithComplete<ByteString> queue) {
    try {
      input.decodeBody(
          framing,
          chunk -> {
            try {
              queue.offer(ByteString.fromByteBuffer(chunk)).toCompletableFuture().join();
            } catch (CompletionException | CancellationException cancelled) {
              throw new IOException("nobody reads the engine's answer any more", cancelled);
            }
          });
      queue.complete();
    } catch (IOException broken) {
      queue.fail(broken);
    } finally {
      engine.close();
    }
  }

  /** Closes the connection if the body is not needed. */
  @Override
  public void close() {
    engine.close();
  }
}
