package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.RequestHead;
import io.skep.model.limit.Limits;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;

/**
 * Serves Skep's own routes. Each request is read, handled and answered on its connection's thread,
 * which blocks until the response is ready.
 *
 * <p>Pekko streams are used only for streaming responses. Starting one for each request, as a Pekko
 * HTTP server does, took a third of the CPU time of a write.
 */
final class ApiService {

  private final ActorSystem<?> system;
  private final RequestDispatcher dispatcher;

  ApiService(ActorSystem<?> system, Router router, Supplier<ApiVersion> oldestVersion) {
    this.system = system;
    this.dispatcher = new RequestDispatcher(router, system, oldestVersion);
  }

  Limits limits() {
    return dispatcher.limits();
  }

  /** Whether the request matches a route, or has an unsupported API version. */
  boolean serves(String method, RequestTarget target) {
    return dispatcher.versionError(target).isPresent()
        || dispatcher.match(method, target).isPresent();
  }

  /** Reads the body and blocks for the response. Throws on an oversized body, leaving it unread. */
  ApiResponse handle(IncomingRequest request, ClientInput input) throws IOException {
    ByteString body = request.body();
    RequestHead head = request.head();
    return request
        .presetResponse() // set by a filter, so that no handler runs
        .orElseGet(
            () ->
                input.withDisconnectCheck(
                    clientLeft ->
                        dispatcher
                            .dispatch(
                                head.method(),
                                request.target(),
                                request.principal(),
                                head.headers(),
                                body,
                                clientLeft,
                                request.readRights(),
                                request.attachment())
                            .toCompletableFuture()
                            .join()));
  }

  /**
   * Starts to send a streaming response.
   *
   * @param readerDone completes when the thread that reads from the client has ended
   * @throws ApiException 429 if the client has too many streams
   */
  ResponseInProgress stream(
      RequestHead head,
      ApiResponse response,
      Duplex client,
      CompletableFuture<Void> readerDone,
      ClientQuotas.Connection quota) {
    return StreamingResponse.start(head, response, client, readerDone, quota, system);
  }
}
