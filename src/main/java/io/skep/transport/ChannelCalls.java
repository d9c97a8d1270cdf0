package io.skep.transport;

import io.skep.protocol.FrameChannel;
import io.skep.protocol.ManagerCalls;
import io.skep.protocol.SessionActor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Sends requests and opens sessions between nodes over channels: connections with a length-prefixed
 * protocol. Fails with {@link Channels.Unsupported} if HTTP must be used. Thread-safe.
 */
final class ChannelCalls {
  private final Channels channels;
  private final LongSupplier revision;
  private final ControlSettings settings;
  private final Map<InetSocketAddress, ChannelPool> pools = new HashMap<>();
  private long pooledRevision;
  private boolean pooling = true;

  /** New channels are opened whenever {@code revision}, that of the TLS credentials, changes. */
  ChannelCalls(Channels channels, LongSupplier revision, ControlSettings settings) {
    this.channels = channels;
    this.revision = revision;
    this.settings = settings;
  }

  /** Closes idle channels, and keeps none open from now on. */
  synchronized void disablePooling() {
    pooling = false;
    retirePools();
  }

  private void retirePools() {
    pools.values().forEach(ChannelPool::retire);
    pools.clear();
  }

  private synchronized ChannelPool pool(InetSocketAddress to) {
    long currentRevision = revision.getAsLong();
    if (currentRevision != pooledRevision) {
      pooledRevision = currentRevision;
      retirePools();
    }
    ChannelPool pool = pools.computeIfAbsent(to, _ -> new ChannelPool(channels, to, settings));
    if (!pooling) {
      retirePools();
    }
    return pool;
  }

  CompletionStage<HttpResponse> send(InetSocketAddress to, HttpRequest request) {
    if (channels.maySupportChannels(to) && request.entity() instanceof HttpEntity.Strict body) {
      byte[] message = CallCodec.encode(request, body);
      if (message.length <= CallCodec.MAX_REQUEST_BYTES) {
        return pool(to).send(message).thenApply(ChannelCalls::decodeResponse);
      }
    }
    return CompletableFuture.failedFuture(new Channels.Unsupported());
  }

  private static HttpResponse decodeResponse(byte[] message) {
    try {
      return CallCodec.decodeResponse(message);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Opens an agent session on a dedicated channel; completes when the manager has accepted it. */
  CompletionStage<Done> session(
      InetSocketAddress to, String path, Duration timeout, SessionActor<?> actor) {
    if (!channels.maySupportChannels(to)) {
      return CompletableFuture.failedFuture(new Channels.Unsupported());
    }
    CompletableFuture<Done> opened = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            ControlSocket socket = channels.open(to, timeout);
            try {
              sendGet(socket, path);
              opened.complete(Done.getInstance());
              FrameChannel.run(socket, actor);
            } finally {
              socket.close();
            }
          } catch (Channels.Unsupported | ConnectException | RuntimeException e) {
            opened.completeExceptionally(e);
          } catch (IOException e) {
            boolean isCertificateError =
                e.getCause() instanceof CertificateException
                    || String.valueOf(e.getMessage()).contains("certificate");
            opened.completeExceptionally(
                isCertificateError ? e : new IOException(ManagerCalls.NO_ANSWER_MESSAGE, e));
          }
        });
    return opened;
  }

  /** Sends a GET on a new channel; returns the raw socket and a key exported from TLS. Blocks. */
  KeyedSocket openRawSocket(InetSocketAddress to, String path) throws IOException {
    ControlSocket socket = channels.open(to, settings.requestTimeout());
    try {
      sendGet(socket, path);
      return KeyedSocket.of(socket);
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private static void sendGet(ControlSocket socket, String path) throws IOException {
    socket.write(List.of(CallCodec.encode(HttpRequest.GET(path), HttpEntities.EMPTY)));
    HttpResponse response = CallCodec.decodeResponse(socket.read(CallCodec.MAX_REQUEST_BYTES));
    if (!response.status().isSuccess()) {
      throw new ControlException(response.status().intValue(), response.status().reason());
    }
    socket.setReadTimeout(Duration.ZERO); // The session's actor has its own timeout.
  }
}
