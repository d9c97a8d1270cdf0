package io.skep.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.TLSProtocol;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Serves a node-to-node connection with Pekko HTTP, for streams, WebSockets and older nodes. */
record HttpConnectionServer(
    ControlRequestHandler handler, ControlSettings settings, Materializer materializer) {
  private static final Executor BLOCKING = Thread::startVirtualThread;
  private static final int TLS_RECORD_BYTES = 16 << 10;

  /** How long a client may go on sending after the last response. */
  private static final long LINGER_SECONDS = 2;

  /** Returns or throws when the connection has ended. */
  void serve(ControlSocket socket, PeerConnection connection) throws IOException {
    SSLSocket tls = socket.tls();
    // No read timeout, because a response may stream while the client is silent.
    socket.setReadTimeout(Duration.ZERO);
    ServerSettings defaults = ServerSettings.create(materializer.system());
    Flow<HttpRequest, HttpResponse, NotUsed> responses =
        Flow.of(HttpRequest.class).mapAsync(1, request -> handler.handle(request, connection));
    Flow<TLSProtocol.SslTlsInbound, TLSProtocol.SslTlsOutbound, NotUsed> http =
        responses
            .join(
                Http.get(materializer.system())
                    .serverLayer(
                        defaults.withTimeouts(Timeouts.of(defaults.getTimeouts(), settings))))
            .join(BidiFlow.bidirectionalIdleTimeout(settings.idleTimeout()));
    byte[] buffer = new byte[TLS_RECORD_BYTES];
    InputStream in = tls.getInputStream();
    SSLSession session = tls.getSession();
    Source.repeat(buffer)
        .mapAsync(1, to -> CompletableFuture.supplyAsync(() -> read(in, to), BLOCKING))
        .takeWhile(bytes -> !bytes.isEmpty())
        .<TLSProtocol.SslTlsInbound>map(bytes -> new TLSProtocol.SessionBytes(session, bytes))
        .via(http)
        .collectType(TLSProtocol.SendBytes.class)
        .mapAsync(
            1, sent -> CompletableFuture.supplyAsync(() -> write(tls, sent.bytes()), BLOCKING))
        .run(materializer)
        .toCompletableFuture()
        .join();
    // Drain the input, because closing with unread bytes resets TCP and truncates the response.
    CompletableFuture.delayedExecutor(LINGER_SECONDS, TimeUnit.SECONDS).execute(socket::close);
    tls.shutdownOutput();
    in.transferTo(OutputStream.nullOutputStream());
  }

  /** Returns an empty string of bytes at the end of the stream. */
  private static ByteString read(InputStream in, byte[] buffer) {
    try {
      return ByteString.fromArray(buffer, 0, Math.max(0, in.read(buffer)));
    } catch (IOException e) {
      throw new StreamTcpException(String.valueOf(e.getMessage()));
    }
  }

  private static Done write(SSLSocket tls, ByteString bytes) {
    try {
      tls.getOutputStream().write(bytes.toArrayUnsafe());
      return Done.getInstance();
    } catch (IOException e) {
      throw new StreamTcpException(String.valueOf(e.getMessage()));
    }
  }
}
