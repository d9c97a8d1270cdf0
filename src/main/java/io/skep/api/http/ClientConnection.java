package io.skep.api.http;

import io.skep.api.http.ResponseInProgress.ConnectionUse;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.ByteOutput;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MalformedMessageException;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's connection. Reads its requests and passes each to Skep's own handlers or to the
 * engine.
 *
 * <p>Its thread keeps reading while a response is being sent, so it notices immediately when the
 * client disconnects. The connection to the engine is then closed too, so that the engine can stop
 * its work.
 */
final class ClientConnection implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final Duration RECHECK = Duration.ofSeconds(2);

  private final Duplex client;
  private final ApiPeer peer;
  private final RequestFilter filter;
  private final ApiService service;
  private final PassThrough engine;
  private final Allowances.Connection allowance;
  private final ClientInput received;
  private final MessageInput input;
  private final CompletableFuture<Void> readerDone = new CompletableFuture<>();
  private @Nullable ResponseInProgress current;
  private volatile boolean identified;

  ClientConnection(
      Duplex client,
      ApiPeer peer,
      RequestFilter filter,
      ApiService service,
      PassThrough engine,
      Allowances.Connection allowance) {
    this.allowance = allowance;
    this.received = new ClientInput(client);
    this.client = client;
    this.peer = peer;
    this.filter = filter;
    this.service = service;
    this.engine = engine;
    this.input = new MessageInput(received);
  }

  @Override
  public void run() {
    try {
      serve();
    } catch (MalformedMessageException malformed) {
      refuse(new ApiException(400, String.valueOf(malformed.getMessage())));
    } catch (ApiException refusal) {
      refuse(refusal);
    } catch (IOException gone) {
      LOG.debug("client {} disconnected: {}", peer.principal(), gone.toString());
    } finally {
      readerDone.complete(null);
      if (current != null) {
        current.close();
      }
      client.close();
    }
  }

  private void serve() throws IOException {
    while (input.awaitBytes()) {
      switch (current == null ? ConnectionUse.KEEP : current.awaitOutcome()) {
        case KEEP -> {
          try (Allowances.Use use = allowance.request()) {
            if (!begin(received.readHead(input, use), use)) {
              return;
            }
          }
        }
        case CLOSE -> input.copyRest(discarded -> {});
        case TUNNEL -> tunnel();
      }
    }
    finish();
  }

  /** Handles the end of the client's input. Only a write shows whether it still reads. */
  private void finish() {
    if (current != null && !current.isKept()) {
      current.clientDone();
    }
  }

  private void tunnel() throws IOException {
    if (current instanceof ProxyExchange proxyExchange) {
      input.copyRest(new ToServer(proxyExchange.server().duplex()));
    }
  }

  /**
   * Handles a request or starts to forward it; returns false if the connection cannot be used for
   * another one.
   */
  private boolean begin(RequestHead head, Allowances.Use use) throws IOException {
    IncomingRequest request =
        new IncomingRequest(peer, head, input, client, new RequestBody(service.limits(), use));
    try {
      allowance.requireAdmitted();
      PastRequests.check(head.method(), request.target(), head.headers());
      filter.apply(request);
      if (!request.principal().equals(peer.principal())) {
        identified = true;
      }
      if (request.answer().isPresent()
          || (request.engine().isEmpty() && service.serves(head.method(), request.target()))) {
        return answer(request, use);
      }
      exchange(request, request.engine().orElse(engine));
      return true;
    } catch (ApiException refusal) {
      request.ended(refusal.status());
      use.close();
      refuse(refusal);
      return false;
    } catch (IOException broken) {
      request.ended(0);
      throw broken;
    } catch (RuntimeException bug) {
      request.ended(500);
      LOG.error("{} {} failed", head.method(), request.target().path(), bug);
      refuse(new ApiException(500, "internal error; see the daemon's log"));
      return false;
    }
  }

  /** Whether a request on this connection has authenticated the client. */
  boolean isIdentified() {
    return identified;
  }

  /** Rechecks the request's authorization during a long response, and disconnects if it fails. */
  private void watch(IncomingRequest request, ResponseInProgress response) {
    if (request.conditions().isEmpty()) {
      return;
    }
    CompletableFuture.delayedExecutor(
            RECHECK.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread)
        .execute(
            () -> {
              if (readerDone.isDone() || response.isKept()) {
                return;
              }
              if (request.conditions().stream().allMatch(BooleanSupplier::getAsBoolean)) {
                watch(request, response);
              } else {
                client.close();
                response.close();
              }
            });
  }

  private boolean answer(IncomingRequest request, Allowances.Use use) throws IOException {
    current = null;
    RequestHead head = request.head();
    boolean reads = head.method().equals("GET") || head.method().equals("HEAD");
    if (!reads) {
      allowance.write();
    }
    ApiResponse answer = service.answer(request, received);
    request.ended(
        answer.status(),
        answer.body() instanceof ApiResponse.Whole(ByteString whole)
            ? whole
            : ByteString.emptyByteString());
    switch (answer.body()) {
      case ApiResponse.Streamed streamed -> {
        current = service.stream(head, answer, client, readerDone, allowance);
        watch(request, current);
        return true;
      }
      case ApiResponse.Whole(ByteString body) -> {
        boolean keep = head.keepsAlive() && head.protocol().equals("HTTP/1.1");
        if (reads || (answer.status() == 200 && request.query().flag("dryRun"))) {
          // Count the body while it is sent. Changes are exempt: their result must always be
          // reported.
          use.take(body.size());
        }
        WholeAnswer.write(client, head.method(), answer, body, keep);
        if (!keep) {
          linger();
        }
        return keep;
      }
    }
  }

  /** Forwards a request and its body to the engine. */
  private void exchange(IncomingRequest request, PassThrough to) throws IOException {
    RequestHead head = request.head();
    // These may throw, so they run before the connection to the engine is opened.
    RequestHead lowered = to.request(head, request.target());
    var _ = BodyFraming.of(head);
    ProxyExchange.Server server = connect(to);
    ProxyExchange proxyExchange = new ProxyExchange(head, server, client, readerDone, request);
    current = proxyExchange;
    Thread.ofVirtual().name("api-answer").start(proxyExchange);
    watch(request, proxyExchange);
    request.forward(lowered, new ToServer(server.duplex()));
    proxyExchange.requestSent();
  }

  private static ProxyExchange.Server connect(PassThrough engine) {
    try {
      Duplex duplex = engine.open();
      return new ProxyExchange.Server(duplex, new MessageInput(duplex), engine::response);
    } catch (IOException unreachable) {
      throw engine.unreachable(unreachable);
    }
  }

  /**
   * Sends an error response while no exchange is running; the client may still be sending its
   * request.
   */
  private void refuse(ApiException refusal) {
    try {
      if (current instanceof ProxyExchange proxyExchange) {
        proxyExchange.awaitEnd();
      }
      client.write(PlainAnswer.of(refusal));
      linger();
    } catch (IOException gone) {
      LOG.debug("a refused client disconnected: {}", gone.toString());
    }
  }

  /** Gives the client time to read the last response, and discards what it still sends. */
  private void linger() throws IOException {
    Thread.ofVirtual().name("api-linger").start(() -> GracefulClose.close(client, readerDone));
    input.copyRest(discarded -> {});
  }

  /**
   * Writes to the engine. After a failed write, the remaining bytes are discarded, but the engine's
   * response is still awaited.
   */
  private static final class ToServer implements ByteOutput {
    private final Duplex server;
    private boolean gone;

    ToServer(Duplex server) {
      this.server = server;
    }

    @Override
    public void write(ByteBuffer bytes) {
      if (gone) {
        return;
      }
      try {
        server.write(bytes);
      } catch (IOException closed) {
        LOG.debug("the engine stopped reading the request: {}", closed.toString());
        gone = true;
      }
    }
  }
}
