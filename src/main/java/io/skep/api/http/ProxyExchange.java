package io.skep.api.http;

import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards one request to the Docker Engine, and its response to the client.
 *
 * <p>The thread that reads from the client sends the request's body. A second thread runs this
 * object and forwards the response, so that an early or endless response does not wait for the
 * request.
 */
final class ProxyExchange implements ResponseInProgress, Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(ProxyExchange.class);

  /** How long to wait for the rest of a request's body after the response has ended. */
  private static final int REQUEST_BODY_GRACE_MILLIS = 1000;

  /** The connection to the engine, its parsed input, and a rewriter for response heads. */
  record Server(Duplex duplex, MessageInput input, UnaryOperator<ResponseHead> adaptHead) {}

  private final RequestHead request;
  private final Server server;
  private final Duplex client;
  private final CompletableFuture<ConnectionUse> connectionUse = new CompletableFuture<>();
  private final CompletableFuture<Void> requestSent = new CompletableFuture<>();
  private final CompletableFuture<Void> readerDone; // The thread that reads the client has ended.
  private final IncomingRequest incoming; // Its listeners get the status before the client.
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  ProxyExchange(
      RequestHead request,
      Server server,
      Duplex client,
      CompletableFuture<Void> readerDone,
      IncomingRequest incoming) {
    this.incoming = incoming;
    this.request = request;
    this.server = server;
    this.client = client;
    this.readerDone = readerDone;
  }

  Server server() {
    return server;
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
    try {
      server.duplex().shutdownOutput();
    } catch (IOException closed) {
      LOG.trace("the server had closed before the client", closed);
    }
    awaitEnd();
  }

  /** Waits until the last byte of the response has been forwarded. */
  void awaitEnd() {
    ended.join();
  }

  @Override
  public void close() {
    server.duplex().close();
  }

  void markRequestSent() {
    requestSent.complete(null);
  }

  @Override
  public void run() {
    try {
      ResponseHead head = firstHead();
      if (head != null) {
        relayResponse(head);
      }
    } catch (IOException broken) {
      LOG.debug("{} {} was cut off: {}", request.method(), request.target(), broken.toString());
      server.duplex().close();
      client.close();
    } finally {
      incoming.notifyEnd(0); // Status 0 (no response), for the listeners not yet notified.
      connectionUse.complete(ConnectionUse.CLOSE);
      ended.complete(null);
      closeAsNeeded();
    }
  }

  /** Reads the response head. If that fails, sends the client a 502 and returns null. */
  private @Nullable ResponseHead firstHead() throws IOException {
    try {
      return server.input().readResponseHead();
    } catch (IOException broken) {
      LOG.debug("no response to {} {}", request.method(), request.target(), broken);
      client.write(
          ClosingErrorResponse.encode(
              new ApiException(502, "the engine broke off: " + broken.getMessage())));
      return null;
    }
  }

  private void relayResponse(ResponseHead first) throws IOException {
    ResponseHead head = first;
    while (head.isInterim()) {
      client.write(head.bytes());
      head = server.input().readResponseHead();
    }
    incoming.notifyStatus(head.status());
    BodyFraming framing = BodyFraming.of(request.method(), head);
    client.write(server.adaptHead().apply(head).bytes());
    if (head.status() == 101 || framing instanceof BodyFraming.UntilClose) {
      connectionUse.complete(ConnectionUse.TUNNEL);
      relayBody(head, new BodyFraming.UntilClose());
      client.shutdownOutput();
      return;
    }
    relayBody(head, framing);
    boolean keepAlive = request.keepsAlive() && head.keepsAlive() && awaitRequestSent();
    connectionUse.complete(keepAlive ? ConnectionUse.KEEP : ConnectionUse.CLOSE);
  }

  private void relayBody(ResponseHead head, BodyFraming framing) throws IOException {
    if (incoming.hasEndListeners()) {
      LastLine last = new LastLine(); // The listeners get only the body's last line.
      server.input().copyBody(framing, client, last);
      incoming.notifyEnd(head.status(), last.bytes());
    } else {
      server.input().copyBody(framing, client);
    }
  }

  /**
   * Waits briefly for the request to be sent in full. If a response ends before its request does,
   * the connection cannot be reused, because the rest of the request is still to come.
   */
  private boolean awaitRequestSent() {
    try {
      requestSent.get(REQUEST_BODY_GRACE_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException stillComing) {
      return false;
    } catch (ExecutionException | InterruptedException impossible) {
      throw new IllegalStateException("nobody fails or interrupts this", impossible);
    }
  }

  private void closeAsNeeded() {
    ConnectionUse use = connectionUse.join();
    if (use != ConnectionUse.TUNNEL) {
      server.duplex().close();
    }
    if (use == ConnectionUse.CLOSE) {
      GracefulClose.close(client, readerDone);
    }
  }
}
