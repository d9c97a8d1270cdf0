package io.skep.transport;

import io.skep.ca.Credentials;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.event.NoLogging;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.WebSocketRequest;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgradeResponse;
import org.apache.pekko.http.javadsl.settings.ConnectionPoolSettings;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Sends requests and opens streams and WebSockets to a manager's control port with Pekko HTTP. */
final class HttpCalls {
  private static final LoggingAdapter NO_LOGGING = NoLogging.getInstance();

  private final Http http;
  private final Materializer materializer;
  private final ConnectionPoolSettings pool;
  private final SSLContext tls;
  private final LongSupplier credentialsRevision;
  private final boolean pooled;
  private volatile Context context;

  /** The TLS context for one revision of this node's certificates. Pekko has a pool per context. */
  private record Context(long credentialsRevision, HttpsConnectionContext https) {}

  HttpCalls(
      ClassicActorSystemProvider system,
      SSLContext tls,
      LongSupplier credentialsRevision,
      boolean pooled,
      ControlSettings settings) {
    this.pooled = pooled;
    this.http = Http.get(system);
    this.materializer = SystemMaterializer.get(system).materializer();
    this.pool = Timeouts.pool(system, settings);
    this.tls = tls;
    this.credentialsRevision = credentialsRevision;
    this.context = contextOf(credentialsRevision.getAsLong());
  }

  CompletionStage<HttpResponse> send(InetSocketAddress to, HttpRequest request) {
    if (!pooled) {
      return stream(to, request);
    }
    return http.singleRequest(
        request.withUri(absolute("https", to, request)), https(), pool, NO_LOGGING);
  }

  CompletionStage<HttpResponse> stream(InetSocketAddress to, HttpRequest request) {
    return Source.single(request.withUri(request.getUri().toRelative()))
        .via(
            http.connectionTo(to.getHostString())
                .toPort(to.getPort())
                .withCustomHttpsConnectionContext(https())
                .withClientConnectionSettings(pool.getConnectionSettings())
                .https())
        .runWith(Sink.head(), materializer);
  }

  <M> Pair<CompletionStage<WebSocketUpgradeResponse>, M> webSocket(
      InetSocketAddress to, String path, Flow<Message, Message, M> flow) {
    WebSocketRequest request =
        WebSocketRequest.create(absolute("wss", to, HttpRequest.GET(path)).toString());
    return http.singleWebSocketRequest(
        request,
        flow,
        https(),
        Optional.empty(),
        pool.getConnectionSettings(),
        NO_LOGGING,
        materializer);
  }

  private static Uri absolute(String scheme, InetSocketAddress to, HttpRequest request) {
    return request.getUri().scheme(scheme).host(to.getHostString()).port(to.getPort());
  }

  private HttpsConnectionContext https() {
    long currentRevision = credentialsRevision.getAsLong();
    Context cached = context;
    if (cached.credentialsRevision() != currentRevision) {
      cached = contextOf(currentRevision);
      context = cached;
    }
    return cached.https();
  }

  private Context contextOf(long currentRevision) {
    return new Context(
        currentRevision,
        ConnectionContext.httpsClient((host, port) -> Credentials.clientEngine(tls)));
  }
}
