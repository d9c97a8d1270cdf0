package io.skep.transport;

import io.skep.access.Denial;
import io.skep.ca.Identity;
import io.skep.protocol.FrameChannel;
import io.skep.protocol.FrameStream;
import io.skep.protocol.SessionActor;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RequestEntity;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * A request to a manager's control port, with the identity of its sender. It arrives over HTTP or
 * over a channel, the length-prefixed protocol of {@link ControlSocket}.
 */
public final class ControlRequest {
  private final HttpRequest http;
  private final Optional<Identity> peer;
  private final Map<String, String> parameters;
  private final PeerConnection connection;
  private final ControlSettings settings;
  private final Materializer materializer;

  ControlRequest(
      HttpRequest http,
      Optional<Identity> peer,
      Map<String, String> parameters,
      PeerConnection connection,
      ControlSettings settings,
      Materializer materializer) {
    this.http = http;
    this.peer = peer;
    this.parameters = parameters;
    this.connection = connection;
    this.settings = settings;
    this.materializer = materializer;
  }

  public HttpRequest http() {
    return http;
  }

  public RequestEntity entity() {
    return (RequestEntity) http.entity().withoutSizeLimit();
  }

  /** The client's IP address, without the port. */
  public String remoteAddress() {
    return connection.remoteAddress();
  }

  /** The sender with its current role; empty only on routes with {@code Access.ANYONE}. */
  public Optional<Identity> peer() {
    return peer;
  }

  /** The sender, on routes that require a certificate. */
  public Identity identity() {
    return peer.orElseThrow(() -> new ControlException(Denial.NO_CERTIFICATE));
  }

  public String pathParameter(String name) {
    String value = parameters.get(name);
    if (value == null) {
      throw new IllegalArgumentException("no parameter {" + name + "} in this route");
    }
    return value;
  }

  public Optional<String> query(String name) {
    return http.getUri().query().get(name);
  }

  public Optional<String> header(String name) {
    return http.getHeader(name).map(HttpHeader::value);
  }

  /** Reads the whole body; fails if it exceeds {@link ControlSettings#maxBody()}. */
  public CompletionStage<ByteString> bytes() {
    return http.entity()
        .withSizeLimit(settings.maxBody())
        .toStrict(settings.requestTimeout().toMillis(), materializer)
        .thenApply(strict -> strict.getData());
  }

  /** Reads the body as JSON; invalid JSON gives a {@link ControlException} with status 400. */
  public <T> CompletionStage<T> json(Class<T> type) {
    return bytes().thenApply(body -> ControlJson.read(body, type));
  }

  /** Discards the body, so that the connection can be reused. */
  public void discardBody() {
    http.discardEntityBytes(materializer);
  }

  /** Turns the connection into a node agent's session, which ends as in {@link #upgrade}. */
  public HttpResponse upgradeToSession(SessionActor<?> actor) {
    if (!connection.socket().isChannel()) {
      return upgrade(FrameStream.webSocketFlow(actor));
    }
    connection.continueWith(
        socket -> {
          socket.setReadTimeout(Duration.ZERO); // The session's actor has its own timeout.
          FrameChannel.run(socket, actor);
        });
    return HttpResponse.create();
  }

  /** Passes the raw TCP connection to the consumer after the response, then closes it. */
  public HttpResponse switchToRawSocket(Consumer<KeyedSocket> consumer) {
    if (!connection.socket().isChannel()) {
      return ControlJson.error(400, "expected a channel");
    }
    connection.continueWith(
        socket -> {
          socket.setReadTimeout(Relay.IDLE_TIMEOUT);
          consumer.accept(KeyedSocket.of(socket)); // with a key exported from TLS
        });
    return HttpResponse.create();
  }

  /**
   * Upgrades the connection to a WebSocket. It is closed when the flow completes, when the peer
   * disconnects, or when {@link ControlServer#disconnect} is called for the peer's node.
   */
  public HttpResponse upgrade(Flow<Message, Message, ?> flow) {
    return http.getAttribute(AttributeKeys.webSocketUpgrade)
        .map(upgrade -> upgrade.handleMessagesWith(flow))
        .orElseGet(() -> ControlJson.error(400, "expected a WebSocket request"));
  }
}
