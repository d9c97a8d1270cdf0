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
final class StreamingResponse implements ResponseInProgress, Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(StreamingResponse.class);
  private static final byte[] LAST_CHUNK = "0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CRLF = "\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int BUFFERED_ELEMENTS = 2;

  private final RequestHead request;
  private final ApiResponse response;
  private final Duplex client;
  private final ClientQuotas.Reservation memory;
  private final SharedKillSwitch clientGone;
  private final SinkQueueWithCancel<ByteString> elements;
  private final CompletableFuture<Void> readerDone;
  private final CompletableFuture<ConnectionUse> connectionUse = new CompletableFuture<>();

  private StreamingResponse(
      RequestHead request,
      ApiResponse response,
      Duplex client,
      ClientQuotas.Reservation memory,
      SharedKillSwitch clientGone,
      SinkQueueWithCancel<ByteString> elements,
      CompletableFuture<Void> readerDone) {
    this.request = request;
    this.response = response;
    this.client = client;
    this.memory = memory;
    this.clientGone = clientGone;
    this.elements = elements;
    this.readerDone = readerDone;
  }

  /** Starts the stream and its thread. {@code readerDone} completes when the reader thread ends. */
  static StreamingResponse start(
      RequestHead request,
      ApiResponse response,
      Duplex client,
      CompletableFuture<Void> readerDone,
      ClientQuotas.Connection quota,
      ActorSystem<?> system) {
    if (!(response.body() instanceof ApiResponse.Streamed(var bytes))) {
      throw new IllegalArgumentException("answer: " + response.body() + " (expected: a stream)");
    }
    ClientQuotas.Reservation memory;
    try {
      memory = quota.openStream(); // counts the stream and its buffers against the client's limits
    } catch (ApiException tooMany) {
      bytes.runWith(Sink.cancelled(), system); // stops the source
      throw tooMany;
    }
    SharedKillSwitch clientGone = KillSwitches.shared("client-gone");
    StreamingResponse streaming =
        new StreamingResponse(
            request,
            response,
            client,
            memory,
            clientGone,
            bytes
                .via(clientGone.flow())
                .filter(element -> !element.isEmpty())
                .map(
                    element -> {
                      memory.reserve(element.size());
                      return element;
                    })
                .runWith(
                    Sink.<ByteString>queue()
                        .addAttributes(
                            Attributes.inputBuffer(BUFFERED_ELEMENTS, BUFFERED_ELEMENTS)),
                    system),
            readerDone);
    Thread.ofVirtual().name("api-answer").start(streaming);
    return streaming;
  }

  @Override
  public void run() {
    // HTTP/1.0 has no chunks; there, the body ends when the connection is closed.
    boolean chunked = request.protocol().equals("HTTP/1.1");
    boolean keepAlive = chunked && request.keepsAlive();
    try {
      var framing =
          chunked
              ? List.of(new Headers.Header("Transfer-Encoding", "chunked"))
              : List.<Headers.Header>of();
      client.write(ResponseHeadEncoder.encode(response, framing, keepAlive));
      for (var element = next(); element.isPresent(); element = next()) {
        client.write(chunked ? chunk(element.get()) : element.get().toArrayUnsafe());
        memory.release(element.get().size());
      }
      memory.close();
      if (chunked) {
        client.write(LAST_CHUNK);
      }
      connectionUse.complete(keepAlive ? ConnectionUse.KEEP : ConnectionUse.CLOSE);
      if (!keepAlive) {
        GracefulClose.close(client, readerDone);
      }
    } catch (IOException broken) {
      LOG.debug("{} {} was cut off: {}", request.method(), request.target(), broken.toString());
      client.close();
    } finally {
      memory.close();
      connectionUse.complete(ConnectionUse.CLOSE);
      clientGone.shutdown();
      elements.cancel();
    }
  }

  private Optional<ByteString> next() throws IOException {
    try {
      return elements.pull().toCompletableFuture().join();
    } catch (CompletionException | CancellationException failed) {
      if (failed.getCause() instanceof ApiException refusal
          && refusal.status() == ClientQuotas.TOO_MANY_REQUESTS) {
        LOG.warn("a stream was cut off: {}", refusal.message());
      }
      throw new IOException("the answer broke off", failed);
    }
  }

  private static byte[] chunk(ByteString element) {
    byte[] size =
        (Integer.toHexString(element.size()) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    return ByteString.fromArrayUnsafe(size)
        .concat(element)
        .concat(ByteString.fromArrayUnsafe(CRLF))
        .toArrayUnsafe();
  }

  @Override
  public ConnectionUse awaitOutcome() {
    return connectionUse.join();
  }

  @Override
  public boolean isReusable() {
    return connectionUse.getNow(ConnectionUse.CLOSE) == ConnectionUse.KEEP;
  }

  @Override
  public void onClientInputEnd() {
    clientGone.shutdown();
    awaitOutcome();
  }

  @Override
  public void close() {
    clientGone.shutdown();
  }
}
