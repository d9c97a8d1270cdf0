package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.model.Failures;
import io.skep.model.input.AddressText;
import io.skep.protocol.FrameStream;
import io.skep.protocol.SessionActor;
import io.skep.protocol.Ticket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgradeResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A client for the control ports of managers. Addresses may be unresolved. After a certificate
 * renewal, new requests use new connections, so that they are made in the node's current role.
 *
 * <p>Sessions and requests with buffered bodies use channels, the length-prefixed protocol of
 * {@link ControlSocket}, which costs far less CPU time than Pekko HTTP. Pekko HTTP is loaded only
 * for streams, and for managers of earlier releases.
 */
public final class ControlClient {
  private static final int DEFAULT_PORT = 2377;
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(\\[(?<ipv6>[0-9a-fA-F:.]+(%[\\w.-]+)?)]|(?<host>[^:/\\[\\]]+))(:(?<port>\\d{1,5}))?");

  private final ClassicActorSystemProvider system;
  private final ControlSettings settings;
  private final @Nullable ChannelCalls channels;
  private final Supplier<HttpCalls> httpFactory;
  private @Nullable HttpCalls http;

  private ControlClient(
      ClassicActorSystemProvider system,
      ControlSettings settings,
      @Nullable ChannelCalls channels,
      Supplier<HttpCalls> httpFactory) {
    this.system = system;
    this.settings = settings;
    this.channels = channels;
    this.httpFactory = httpFactory;
  }

  /**
   * Creates a client that authenticates with these credentials and connects only to managers of the
   * same swarm that {@code allowed} accepts at the handshake. Disconnects from a removed manager.
   */
  public static ControlClient of(
      ClassicActorSystemProvider system,
      Credentials credentials,
      Predicate<Identity> allowed,
      ControlSettings settings) {
    Predicate<Identity> managers = peer -> peer.isManager() && allowed.test(peer);
    ChannelCalls channels =
        new ChannelCalls(
            new Channels(
                credentials.context(managers),
                credentials.unlessRemoved(managers),
                settings.connectTimeout()),
            credentials::revision,
            settings);
    var _ = system.classicSystem().getWhenTerminated().thenRun(channels::disablePooling);
    return new ControlClient(
        system,
        settings,
        channels,
        () ->
            new HttpCalls(
                system,
                credentials.revocableContext(managers),
                credentials::revision,
                true,
                settings));
  }

  /** Creates a client for a machine without a certificate. Connections are not pooled. */
  public static ControlClient forJoining(
      ClassicActorSystemProvider system, SSLContext tls, ControlSettings settings) {
    ChannelCalls channels =
        new ChannelCalls(
            new Channels(tls, peer -> true, settings.connectTimeout()), () -> 0, settings);
    channels.disablePooling();
    return new ControlClient(
        system, settings, channels, () -> new HttpCalls(system, tls, () -> 0, false, settings));
  }

  /** Returns a client that speaks only HTTP, as nodes of earlier releases do. */
  public ControlClient withoutChannels() {
    return new ControlClient(system, settings, null, httpFactory);
  }

  private synchronized HttpCalls http() {
    if (http == null) {
      http = httpFactory.get();
    }
    return http;
  }

  /**
   * Parses {@code host:port}, {@code [ipv6]:port} or a host alone, without resolving it. Managers
   * of earlier releases may advertise an IPv6 zone, which is dropped.
   *
   * @throws IllegalArgumentException if the text has another format
   */
  public static InetSocketAddress address(String hostPort) {
    Matcher matcher = ADDRESS.matcher(hostPort);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("address: " + hostPort + " (expected: host:port)");
    }
    String host = matcher.group("host") == null ? matcher.group("ipv6") : matcher.group("host");
    String port = matcher.group("port");
    return InetSocketAddress.createUnresolved(
        AddressText.connectableHost(AddressText.withoutZone(host)),
        port == null ? DEFAULT_PORT : Integer.parseInt(port));
  }

  /** Sends a GET and parses the JSON response; an error status gives a {@link ControlException}. */
  public <T> CompletionStage<T> get(InetSocketAddress to, String path, Class<T> type) {
    return exchange(to, HttpRequest.GET(path)).thenApply(body -> ControlJson.read(body, type));
  }

  /** Like {@link #get}, but posts a value as JSON. */
  public <T> CompletionStage<T> post(
      InetSocketAddress to, String path, Object body, Class<T> type) {
    return exchange(to, HttpRequest.POST(path).withEntity(ControlJson.entity(body)))
        .thenApply(response -> ControlJson.read(response, type));
  }

  /** Returns the complete response body; an error status gives a {@link ControlException}. */
  public CompletionStage<ByteString> exchange(InetSocketAddress to, HttpRequest request) {
    return send(to, request)
        .thenCompose(
            response ->
                toStrict(response.entity())
                    .thenApply(strict -> requireSuccess(response, strict.getData())))
        .toCompletableFuture()
        .orTimeout(settings.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<HttpEntity.Strict> toStrict(HttpEntity body) {
    return body instanceof HttpEntity.Strict strict && strict.getData().size() <= settings.maxBody()
        ? CompletableFuture.completedFuture(strict)
        : body.withSizeLimit(settings.maxBody())
            .toStrict(settings.requestTimeout().toMillis(), system);
  }

  private static ByteString requireSuccess(HttpResponse response, ByteString body) {
    if (response.status().isSuccess()) {
      return body;
    }
    throw new ControlException(response.status().intValue(), ControlJson.message(body));
  }

  /**
   * Sends a request with a relative path, on a pooled connection if this client has a pool. The
   * stage completes normally for every HTTP status. The caller must consume or discard the body.
   */
  public CompletionStage<HttpResponse> send(InetSocketAddress to, HttpRequest request) {
    return viaChannelOrHttp(calls -> calls.send(to, request), () -> http().send(to, request));
  }

  /** Opens an agent's session with a manager. */
  CompletionStage<Done> session(
      InetSocketAddress to, String path, Duration timeout, SessionActor<?> actor) {
    return viaChannelOrHttp(
        calls -> calls.session(to, path, timeout, actor),
        () ->
            webSocket(to, path, FrameStream.webSocketFlow(actor))
                .first()
                .thenCompose(
                    response ->
                        response.isValid()
                            ? CompletableFuture.completedFuture(Done.getInstance())
                            : ControlManagerCalls.failWithStatus(response.response())));
  }

  /** Connects to another node through the manager ({@link Relay}) that the ticket names. Blocks. */
  Socket relay(Ticket ticket) throws IOException {
    return openRawSocket(address(ticket.relay()), Relay.PATH + ticket.id()).socket();
  }

  /** Calls a route that hands over its TCP socket; returns the socket and a shared key. Blocks. */
  public KeyedSocket openRawSocket(InetSocketAddress to, String path) throws IOException {
    if (channels == null) {
      throw new Channels.Unsupported();
    }
    return channels.openRawSocket(to, path);
  }

  private <T> CompletionStage<T> viaChannelOrHttp(
      Function<ChannelCalls, CompletionStage<T>> byChannel, Supplier<CompletionStage<T>> byHttp) {
    if (channels == null) {
      return byHttp.get();
    }
    return byChannel
        .apply(channels)
        .exceptionallyCompose(
            failure ->
                Failures.unwrap(failure) instanceof Channels.Unsupported
                    ? byHttp.get()
                    : CompletableFuture.failedFuture(failure));
  }

  /** Like {@link #send}, but on a separate connection, for bodies that stream for a long time. */
  public CompletionStage<HttpResponse> stream(InetSocketAddress to, HttpRequest request) {
    return http().stream(to, request);
  }

  /** Opens a WebSocket; returns the response to the upgrade and the flow's materialized value. */
  public <M> Pair<CompletionStage<WebSocketUpgradeResponse>, M> webSocket(
      InetSocketAddress to, String path, Flow<Message, Message, M> flow) {
    return http().webSocket(to, path, flow);
  }
}
