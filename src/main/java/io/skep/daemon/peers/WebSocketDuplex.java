package io.skep.daemon.peers;

import io.skep.api.http.message.Duplex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ws.BinaryMessage;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.SourceQueueWithComplete;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A byte stream over a WebSocket, with backpressure. WebSockets have no half-close, so a text
 * message marks the end of the output. Empty binary messages are keep-alives.
 */
final class WebSocketDuplex implements Duplex {
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(20);

  private final SinkQueueWithCancel<ByteString> in;
  private final SourceQueueWithComplete<Message> out;
  private final Runnable closeAction;
  private ByteString unread = ByteString.emptyByteString();
  private boolean inputEnded;
  private final AtomicBoolean outputEnded = new AtomicBoolean();

  private WebSocketDuplex(
      SinkQueueWithCancel<ByteString> in,
      SourceQueueWithComplete<Message> out,
      @Nullable SharedKillSwitch kill) {
    this.in = in;
    this.out = out;
    this.closeAction = kill == null ? this::shutdownOutput : kill::shutdown;
    // Cancel the input a while after the output ends, or unread data would keep the stream alive.
    out.watchCompletion()
        .whenComplete(
            (done, failure) ->
                CompletableFuture.delayedExecutor(KEEP_ALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS)
                    .execute(in::cancel));
  }

  /**
   * Returns the handler of a WebSocket. Only the end for which {@code owner} is true closes it. The
   * other end only shuts down its output, because a slow reader would lose data otherwise.
   */
  static Flow<Message, Message, NotUsed> flow(boolean owner, Consumer<Duplex> onOpen) {
    SharedKillSwitch kill = KillSwitches.shared("tunnel");
    Sink<Message, SinkQueueWithCancel<ByteString>> received =
        Flow.of(Message.class)
            .flatMapConcat(WebSocketDuplex::bytes)
            .via(kill.flow())
            .toMat(Sink.queue(), Keep.right());
    Source<Message, SourceQueueWithComplete<Message>> sent =
        Source.<Message>queue(1, OverflowStrategy.backpressure(), 4)
            .keepAlive(
                KEEP_ALIVE_INTERVAL, () -> BinaryMessage.create(ByteString.emptyByteString()))
            .via(kill.flow());
    return Flow.fromSinkAndSourceCoupledMat(
        received,
        sent,
        (in, out) -> {
          onOpen.accept(new WebSocketDuplex(in, out, owner ? kill : null));
          return NotUsed.getInstance();
        });
  }

  /** Returns a message's data; an empty element marks the end of the stream. */
  private static Source<ByteString, ?> bytes(Message message) {
    return message.isText()
        ? message.asTextMessage().getStreamedText().map(text -> ByteString.emptyByteString())
        : message.asBinaryMessage().getStreamedData().filter(ByteString::nonEmpty);
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    if (unread.isEmpty() && !inputEnded) {
      unread = join(in.pull()).orElseThrow(() -> new IOException("the tunnel is closed"));
      inputEnded = unread.isEmpty();
    }
    int read = unread.copyToBuffer(into);
    unread = unread.drop(read);
    return inputEnded ? -1 : read;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    send(BinaryMessage.create(ByteString.fromByteBuffer(bytes)));
  }

  @Override
  public void shutdownOutput() {
    if (!outputEnded.getAndSet(true)) {
      var _ = out.offer(TextMessage.create("end"));
    }
  }

  private void send(Message message) throws IOException {
    if (!join(out.offer(message)).isEnqueued()) {
      throw new IOException("the tunnel is closed");
    }
  }

  private static <T> T join(CompletionStage<T> stage) throws IOException {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new IOException("the tunnel broke off", e.getCause());
    }
  }

  @Override
  public void close() {
    closeAction.run();
  }
}
