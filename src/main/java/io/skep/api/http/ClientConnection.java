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
 * A client's connection. Reads its requests and passes each to Skep's own handlers or to the Docker
 * Engine.
 *
 * <p>Its thread keeps reading while a response is being sent, so it notices immediately when the
 * client disconnects. The connection to the engine is then closed too, so that it can stop its
 * work.
 */
final class ClientConnection implements Runnable {

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(2);

  private final Duplex client;
  private final ApiPeer peer;
  private final RequestFilter filter;
  private final ApiService service;
  private final EngineUpstream engine;
  private final ClientQuotas.Connection quota;
  private final ClientInput clientInput;
  private final MessageInput input;
  private final CompletableFuture<Void> readerDone = new CompletableFuture<>();
  private @Nullable ResponseInProgress currentResponse;
  private volatile boolean authenticated;

  ClientConnection(
      Duplex client,
      ApiPeer peer,
      RequestFilter filter,
      ApiService service,
      EngineUpstream engine,
      ClientQuotas.Connection quota) {
    this.quota = quota;
    this.clientInput = new ClientInput(client);
    this.client = client;
    this.peer = peer;
    this.filter = filter;
    this.service = service;
    this.engine = engine;
    this.input = new MessageInput(clientInput);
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
      if (currentResponse != null) {
        currentResponse.close();
      }
      client.close();
    }
  }

  private void serve() throws IOException {
    while (input.awaitBytes()) {
      switch (currentResponse == null ? ConnectionUse.KEEP : currentResponse.awaitOutcome()) {
        case KEEP -> {
          try (ClientQuotas.Reservation memory = quota.openRequest()) {
            if (!dispatch(clientInput.readHead(input, memory), memory)) {
              return;
            }
          }
        }
        case CLOSE -> input.copyUntilEnd(discarded -> {});
        case TUNNEL -> tunnel();
      }
    }
    onInputEnd();
  }

  /** Handles the end of the client's input. The client may still be reading the response. */
  private void onInputEnd() {
    if (currentResponse != null && !currentResponse.isReusable()) {
      currentResponse.onClientInputEnd();
    }
  }

  private void tunnel() throws IOException {
    if (currentResponse instanceof ProxyExchange proxyExchange) {
      input.copyUntilEnd(new EngineOutput(proxyExchange.server().duplex()));
    }
  }

  /** Handles or starts to forward a request; returns whether the connection stays usable. */
  private boolean dispatch(RequestHead head, ClientQuotas.Reservation memory) throws IOException {
    IncomingRequest request =
        new IncomingRequest(peer, head, input, client, new RequestBody(service.limits(), memory));
    try {
      quota.requireAdmitted(); // throws if the connection exceeded a limit when it was opened
      PastQueryValidation.rejectUnsupportedAsOf(head.method(), request.target(), head.headers());
      filter.apply(request);
      if (!request.principal().equals(peer.principal())) {
        authenticated = true; // the filter found credentials in the request
      }
      // The filter may have set a response already, or chosen another engine to forward to.
      if (request.presetResponse().isPresent()
          || (request.engineOverride().isEmpty()
              && service.serves(head.method(), request.target()))) {
        return respondLocally(request, memory);
      }
      proxyToEngine(request, request.engineOverride().orElse(engine));
      return true;
    } catch (ApiException refusal) {
      request.notifyEnd(refusal.status());
      memory.close();
      refuse(refusal);
      return false;
    } catch (IOException broken) {
      request.notifyEnd(0); // 0: no response was sent
      throw broken;
    } catch (RuntimeException bug) {
      request.notifyEnd(500);
      LOG.error("{} {} failed", head.method(), request.target().path(), bug);
      refuse(new ApiException(500, "internal error; see the daemon's log"));
      return false;
    }
  }

  boolean isAuthenticated() {
    return authenticated;
  }

  /** Rechecks the request's authorization during a long response, and disconnects if it fails. */
  private void watchAuthorization(IncomingRequest request, ResponseInProgress response) {
    if (request.authChecks().isEmpty()) {
      return;
    }
    CompletableFuture.delayedExecutor(
            RECHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS, Thread::startVirtualThread)
        .execute(
            () -> {
              if (readerDone.isDone() || response.isReusable()) {
                return;
              }
              if (request.authChecks().stream().allMatch(BooleanSupplier::getAsBoolean)) {
                watchAuthorization(request, response);
              } else {
                client.close();
                response.close();
              }
            });
  }

  private boolean respondLocally(IncomingRequest request, ClientQuotas.Reservation memory)
      throws IOException {
    currentResponse = null;
    RequestHead head = request.head();
    boolean isRead = head.method().equals("GET") || head.method().equals("HEAD");
    if (!isRead) {
      quota.countWrite();
    }
    ApiResponse response = service.handle(request, clientInput);
    request.notifyEnd(
        response.status(),
        response.body() instanceof ApiResponse.InMemory(ByteString bytes)
            ? bytes
            : ByteString.emptyByteString());
    switch (response.body()) {
      case ApiResponse.Streamed streamed -> {
        currentResponse = service.stream(head, response, client, readerDone, quota);
        watchAuthorization(request, currentResponse);
        return true;
      }
      case ApiResponse.InMemory(ByteString body) -> {
        boolean keepAlive = head.keepsAlive() && head.protocol().equals("HTTP/1.1");
        if (isRead || (response.status() == 200 && request.query().flag("dryRun"))) {
          // Count the body while it is sent. Changes are exempt: their result must always be
          // reported.
          memory.reserve(body.size());
        }
        BufferedResponseWriter.write(client, head.method(), response, body, keepAlive);
        if (!keepAlive) {
          linger();
        }
        return keepAlive;
      }
    }
  }

  private void proxyToEngine(IncomingRequest request, EngineUpstream target) throws IOException {
    RequestHead head = request.head();
    // These may throw, so they run before the connection to the engine is opened.
    RequestHead engineHead = target.adaptRequest(head, request.target());
    var _ = BodyFraming.of(head);
    ProxyExchange.Server server = connect(target);
    ProxyExchange proxyExchange = new ProxyExchange(head, server, client, readerDone, request);
    currentResponse = proxyExchange;
    Thread.ofVirtual().name("api-answer").start(proxyExchange);
    watchAuthorization(request, proxyExchange);
    request.forward(engineHead, new EngineOutput(server.duplex()));
    proxyExchange.markRequestSent();
  }

  private static ProxyExchange.Server connect(EngineUpstream engine) {
    try {
      Duplex duplex = engine.open();
      return new ProxyExchange.Server(duplex, new MessageInput(duplex), engine::adaptResponse);
    } catch (IOException unreachable) {
      throw engine.unreachableError(unreachable);
    }
  }

  /** Sends an error response while none is in progress. The request may still be arriving. */
  private void refuse(ApiException refusal) {
    try {
      if (currentResponse instanceof ProxyExchange proxyExchange) {
        proxyExchange.awaitEnd();
      }
      client.write(ClosingErrorResponse.encode(refusal));
      linger();
    } catch (IOException gone) {
      LOG.debug("a refused client disconnected: {}", gone.toString());
    }
  }

  /** Gives the client time to read the last response, and discards what it still sends. */
  private void linger() throws IOException {
    Thread.ofVirtual().name("api-linger").start(() -> GracefulClose.close(client, readerDone));
    input.copyUntilEnd(discarded -> {});
  }

  /** Discards all bytes after a failed write, so that the engine's response is still read. */
  private static final class EngineOutput implements ByteOutput {
    private final Duplex server;
    private boolean writeFailed;

    EngineOutput(Duplex server) {
      this.server = server;
    }

    @Override
    public void write(ByteBuffer bytes) {
      if (writeFailed) {
        return;
      }
      try {
        server.write(bytes);
      } catch (IOException closed) {
        LOG.debug("the engine stopped reading the request: {}", closed.toString());
        writeFailed = true;
      }
    }
  }
}
