package io.skep.transport;

import java.io.IOException;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;

/**
 * Serves the requests of a channel (see {@link ControlSocket}) one at a time, until a handler takes
 * the connection over.
 */
record ServedChannel(
    ControlRequestHandler handler, ControlSettings settings, Materializer materializer) {

  /** Returns or throws when the connection has ended. */
  void serve(ControlSocket socket, PeerConnection connection) throws IOException {
    while (connection.sequel().isEmpty()) {
      HttpRequest request = CallCodec.request(socket.read(CallCodec.LARGEST_REQUEST));
      HttpResponse response = handler.answer(request, connection).toCompletableFuture().join();
      socket.write(List.of(CallCodec.encode(response, whole(response.entity()))));
    }
    connection.sequel().orElseThrow().run(socket);
  }

  private HttpEntity.Strict whole(HttpEntity body) {
    return body instanceof HttpEntity.Strict strict
        ? strict
        : body.toStrict(settings.idleTimeout().toMillis(), settings.maxBody(), materializer)
            .toCompletableFuture()
            .join();
  }
}
