package io.skep.transport;

import java.io.IOException;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;

/**
 * Serves a channel, a TLS connection with length-prefixed messages instead of HTTP, one request at
 * a time, until a handler sets a continuation that takes the connection over.
 */
record ChannelServer(
    ControlRequestHandler handler, ControlSettings settings, Materializer materializer) {

  /** Returns or throws when the connection has ended. */
  void serve(ControlSocket socket, PeerConnection connection) throws IOException {
    while (connection.continuation().isEmpty()) {
      HttpRequest request = CallCodec.decodeRequest(socket.read(CallCodec.MAX_REQUEST_BYTES));
      HttpResponse response = handler.handle(request, connection).toCompletableFuture().join();
      socket.write(List.of(CallCodec.encode(response, toStrict(response.entity()))));
    }
    connection.continuation().orElseThrow().run(socket);
  }

  private HttpEntity.Strict toStrict(HttpEntity body) {
    return body instanceof HttpEntity.Strict strict
        ? strict
        : body.toStrict(settings.idleTimeout().toMillis(), settings.maxBody(), materializer)
            .toCompletableFuture()
            .join();
  }
}
