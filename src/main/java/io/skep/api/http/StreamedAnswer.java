package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.RequestHead;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a streaming response of one of Skep's own routes to a client, one chunk for each element.
 *
 * <p>The response is written on its own thread, so that the connection's thread can keep reading
 * and detect a disconnect.
 */
final class StreamedAnswer implements ResponseInProgress, Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(StreamedAnswer.class);
  private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LINE = "\r\n".getBytes(StandardCharsets.US_ASCII);

  /** How many elements are buffered ahead of the client. */
  private static final int AHEAD = 2;

  private final RequestHead request;
  private final ApiResponse answer;
  private final Duplex client;
  private final Allowances.Use use;
  private final SharedKillSwitch clientGone;
  private final SinkQueueWithCancel<ByteString> pieces;
  private final CompletableFuture<Void> readerDone;
  private final CompletableFuture<ConnectionUse> verdict = new CompletableFuture<>();

  private StreamedAnswer(
      RequestHead request,
      ApiResponse answer,
      Duplex client,
      Allowances.Use use,
      SharedKillSwitch clientGone,
      SinkQueueWithCancel<ByteString> pieces,
      CompletableFuture<Void> readerDone) {
    this.request = request;
    this.answer = answer;
    this.client = client;
    this.use = use;
    this.clientGone = clientGone;
    this.pieces = pieces;
    this.readerDone = readerDone;
  }

  /**
   * Starts the stream and the thread that writes it.
   *
   * @param readerDone completes when the thread that reads from the client has ended
   */
  static StreamedAnswer start(
      RequestHead request,
      ApiResponse answer,
      Duplex client,
      CompletableFuture<Void> readerDone,
      Allowances.Connection allowance,
      ActorSystem<?> system) {
    if (!(answer.body() instanceof ApiResponse.Streamed(var bytes))) {
      throw new IllegalArgumentException("answer: " + answer.body() + " (expected: a stream)");
    }
    Allowances.Use use;
    try {
      use = allowance.stream();
    } catch (ApiException tooMany) {
      bytes.runWith(Sink.cancelled(), system); // stops the source
      throw tooMany;
    }
    SharedKillSwitch clientGone = KillSwitches.shared("client-gone");
    StreamedAnswer made =
        new StreamedAnswer(
            request,
            answer,
            client,
            use,
            clientGone,
            bytes
                .via(clientGone.flow())
                .filter(piece -> !piece.isEmpty())
                .map(
                    piece -> {
                      use.take(piece.size());
                      return piece;
                    })
                .runWith(
                    Sink.<ByteString>queue().addAttributes(Attributes.inputBuffer(AHEAD, AHEAD)),
                    system),
            readerDone);
    Thread.ofVirtual().name("api-answer").start(made);
    return made;
  }

  @Override
  public void run() {
    // HTTP/1.0 has no chunks; there, the body ends when the connection is closed.
    boolean chunked = request.protocol().equals("HTTP/1.1");
    boolean keep = chunked && request.keepsAlive();
    try {
      var framing =
          chunked
              ? List.of(new Headers.Header("Transfer-Encoding", "chunked"))
              : List.<Headers.Header>of();
      client.write(AnswerHead.bytes(answer, framing, keep));
      for (var piece = next(); piece.isPresent(); piece = next()) {
        client.write(chunked ? chunk(piece.get()) : piece.get().toArrayUnsafe());
        use.give(piece.get().size());
      }
      use.close();
      if (chunked) {
        client.write(LAST_CHUNK);
      }
      verdict.complete(keep ? ConnectionUse.KEEP : ConnectionUse.CLOSE);
      if (!keep) {
        GracefulClose.close(client, readerDone);
      }
    } catch (IOException broken) {
      LOG.debug("{} {} was cut off: {}", request.method(), request.target(), broken.toString());
      client.close();
    } finally {
      use.close();
      verdict.complete(ConnectionUse.CLOSE);
      clientGone.shutdown();
      pieces.cancel();
    }
  }

  private Optional<ByteString> next() throws IOException {
    try {
      return pieces.pull().toCompletableFuture().join();
    } catch (CompletionException | CancellationException failed) {
      if (failed.getCause() instanceof ApiException refusal
          && refusal.status() == Allowances.TOO_MANY) {
        LOG.warn("a stream was cut off: {}", refusal.words());
      }
      throw new IOException("the answer broke off", failed);
    }
  }

  private static byte[] chunk(ByteString piece) {
    byte[] size = (Integer.toHexString(piece.size()) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    return ByteString.fromArrayUnsafe(size)
        .concat(piece)
        .concat(ByteString.fromArrayUnsafe(LINE))
        .toArrayUnsafe();
  }

  @Override
  public ConnectionUse awaitOutcome() {
    return verdict.join();
  }

  @Override
  public boolean isKept() {
    return verdict.getNow(ConnectionUse.CLOSE) == ConnectionUse.KEEP;
  }

  @Override
  public void clientDone() {
    clientGone.shutdown();
    awaitOutcome();
  }

  @Override
  public void close() {
    clientGone.shutdown();
  }
}
