package io.skep.api.http;

import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;

/**
 * Serves Skep's own routes. Each request is read, handled and answered on its connection's thread,
 * which blocks meanwhile.
 *
 * <p>Pekko streams are used only for streaming responses. Starting one for each request, as a Pekko
 * HTTP server does, took a third of the processor time of a write.
 */
final class ApiService {

  private static final int FIRST_BYTES = 4096;
  private static final byte[] CONTINUE =
      "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final ActorSystem<?> system;
  private final RequestHandling handling;

  ApiService(ActorSystem<?> system, Router router, Supplier<ApiVersion> oldest) {
    this.system = system;
    this.handling = new RequestHandling(router, system, oldest);
  }

  /**
   * Whether this service handles a request: it matches a route, or its API version is not
   * supported.
   */
  boolean serves(String method, RequestTarget target) {
    return handling.refusal(target).isPresent() || handling.match(method, target).isPresent();
  }

  /**
   * Reads the body of a request, and blocks until the handler has responded.
   *
   * @throws ApiException if the body is too large; the rest of it has not been read then
   */
  ApiResponse answer(IncomingRequest request) throws IOException {
    ByteString body = request.body();
    RequestHead head = request.head();
    return request
        .answer()
        .orElseGet(
            () ->
                request.edited(
                    handling
                        .answer(
                            head.method(),
                            request.target(),
                            request.principal(),
                            head.headers(),
                            body)
                        .toCompletableFuture()
                        .join()));
  }

  /**
   * Starts to send a streaming response.
   *
   * @param readerDone completes when the thread that reads from the client has ended
   */
  ResponseInProgress stream(
      RequestHead head, ApiResponse answer, Duplex client, CompletableFuture<Void> readerDone) {
    return StreamedAnswer.start(head, answer, client, readerDone, system);
  }

  static ByteString body(RequestHead head, MessageInput input, Duplex client) throws IOException {
    BodyFraming framing = BodyFraming.of(head);
    if (framing.equals(BodyFraming.NONE)) {
      return ByteString.emptyByteString();
    }
    if (framing instanceof BodyFraming.Length(long bytes) && bytes > RequestHandling.LARGEST_BODY) {
      throw RequestHandling.tooLarge();
    }
    if (head.headers().hasToken("Expect", "100-continue")) {
      client.write(CONTINUE);
    }
    ByteArrayOutputStream whole = new ByteArrayOutputStream(FIRST_BYTES);
    input.decodeBody(framing, piece -> append(whole, piece));
    return ByteString.fromArrayUnsafe(whole.toByteArray());
  }

  private static void append(ByteArrayOutputStream whole, ByteBuffer piece) {
    if (whole.size() + piece.remaining() > RequestHandling.LARGEST_BODY) {
      throw RequestHandling.tooLarge();
    }
    byte[] bytes = new byte[piece.remaining()];
    piece.get(bytes);
    whole.writeBytes(bytes);
  }
}
