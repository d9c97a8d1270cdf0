package io.skep.api.forwarding;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.ForwardedApi;
import io.skep.api.http.message.Headers;
import io.skep.journal.SwarmJournal;
import io.skep.model.Failures;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.transport.ControlClient;
import io.skep.transport.ControlRequest;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Forwards API requests from this manager's clients to the leader, and returns its responses. The
 * leader trusts the forwarding manager about who the client is, and records the client together
 * with that manager. A manager cannot act as another node, as another manager's client or as the
 * leader.
 */
public final class ForwardedRequest {
  public static final String PATH = "/control/v1/api";

  /** The status from a manager that is not the leader. The request was not executed. */
  public static final int NOT_LEADER = 421;

  /** The status from a leader that lost leadership or could no longer write mid-request. */
  static final int LEADERSHIP_LOST = 504;

  /**
   * The status with which a manager rejects a node that it does not know as a manager. The leader
   * knows all managers, so the rejecting manager is not the leader. A 403 from the API itself is
   * told apart by its {@link #INDEX} header.
   */
  private static final int FORBIDDEN = 403;

  private static final String PRINCIPAL = ForwardedApi.PRINCIPAL_HEADER;
  private static final String INDEX = "X-Skep-Index";

  /** A small request that only the leader answers, in an API version that all managers support. */
  private static final String INDEX_PROBE_PATH = "/v1.24/swarm";

  private static final String RAW_TARGET = "Raw-Request-URI"; // Pekko's header for the unparsed URI

  /** Larger responses, and those of unknown length, are streamed instead of buffered. */
  private static final long MAX_BUFFERED_BYTES = 4L << 20;

  private static final Duration BODY_TIMEOUT = Duration.ofSeconds(30);

  private final ControlClient client;
  private final ReadIndexWait readIndexWait;
  private final Materializer materializer;
  private final String instanceId = UUID.randomUUID().toString();
  private final AtomicLong calls = new AtomicLong();

  public ForwardedRequest(
      ControlClient client, ReadIndexWait readIndexWait, Materializer materializer) {
    this.client = client;
    this.readIndexWait = readIndexWait;
    this.materializer = materializer;
  }

  sealed interface Outcome {}

  /** The leader responded. For a write, this manager has caught up or the wait timed out. */
  record Answered(ApiResponse response) implements Outcome {}

  /** The manager is not the leader or not reachable. The request was not executed. */
  record NotExecuted() implements Outcome {}

  /** The request was sent, but there was no response. It may have been executed. */
  record Unanswered(ApiException error) implements Outcome {}

  private static boolean isRead(ApiRequest request) {
    return "GET".equals(request.method());
  }

  static boolean isForwarded(ApiRequest request) {
    return request.headers().value(PRINCIPAL).isPresent();
  }

  /**
   * Sends a request to the leader; the result never fails. The extra headers are the request's id
   * and, if an earlier leader got it too, the log index from which to search for that result.
   */
  CompletionStage<Outcome> send(
      InetSocketAddress leader, ApiRequest request, Map<String, String> extraHeaders) {
    boolean streams = isRead(request);
    String callId = instanceId + "-" + calls.incrementAndGet();
    HttpRequest http =
        toHttpRequest(request).addHeader(RawHeader.create(AbandonedRequests.HEADER, callId));
    for (Map.Entry<String, String> header : extraHeaders.entrySet()) {
      http = http.addHeader(RawHeader.create(header.getKey(), header.getValue()));
    }
    CompletionStage<HttpResponse> response =
        streams ? client.stream(leader, http) : client.send(leader, http);
    AbandonedRequests.watch(
        response.toCompletableFuture(), request.clientLeft(), () -> abandon(leader, callId));
    return response
        .thenCompose(leaderResponse -> toOutcome(leader, leaderResponse, streams))
        .exceptionally(failure -> failureOutcome(leader, failure));
  }

  /**
   * Notifies the leader that the client has disconnected. Uses a separate connection, because long
   * requests may occupy the whole pool. If the notice is lost, the leader just finishes the work.
   */
  private void abandon(InetSocketAddress leader, String callId) {
    var _ =
        client.stream(leader, AbandonedRequests.notice(callId))
            .thenAccept(leaderResponse -> leaderResponse.discardEntityBytes(materializer));
  }

  /** Asks a leader for its last log index; empty if it does not lead. Fails without a response. */
  CompletionStage<OptionalLong> queryLastIndex(InetSocketAddress leader) {
    return client
        .send(
            leader,
            HttpRequest.create(PATH + INDEX_PROBE_PATH)
                .addHeader(RawHeader.create(PRINCIPAL, Principal.system("view").toString())))
        .thenApply(
            leaderResponse -> {
              leaderResponse.discardEntityBytes(materializer);
              return leaderResponse.status().isSuccess()
                  ? lastIndex(leaderResponse)
                  : OptionalLong.empty();
            });
  }

  private static OptionalLong lastIndex(HttpResponse leaderResponse) {
    return leaderResponse
        .getHeader(INDEX)
        .map(HttpHeader::value)
        .map(Long::parseLong)
        .map(OptionalLong::of)
        .orElse(OptionalLong.empty());
  }

  private static HttpRequest toHttpRequest(ApiRequest request) {
    String query = request.rawQuery().isEmpty() ? "" : "?" + request.rawQuery();
    HttpRequest http =
        HttpRequest.create(PATH + "/v" + request.version() + request.path() + query)
            .withMethod(HttpMethods.lookup(request.method()).orElseThrow())
            .addHeader(RawHeader.create(PRINCIPAL, request.principal().toString()));
    for (Headers.Header header : request.headers().all()) {
      String name = header.name().toLowerCase(Locale.ROOT);
      boolean extension = name.startsWith("x-") && !name.startsWith("x-skep-");
      if (extension
          || "idempotency-key".equals(name)
          || ApprovalHeader.NAME.equalsIgnoreCase(name)) {
        http = http.addHeader(RawHeader.create(header.name(), header.value()));
      }
    }
    return request.body().isEmpty()
        ? http
        : http.withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, request.body()));
  }

  private static Outcome failureOutcome(InetSocketAddress leader, Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return wasNeverSent(cause)
        ? new NotExecuted()
        : unanswered(leader, cause == null ? "no reason" : String.valueOf(cause.getMessage()));
  }

  /** The error for a client whose request may or may not have been executed. */
  static Unanswered unanswered(InetSocketAddress leader, String reason) {
    return new Unanswered(
        new ApiException(
            503,
            "the leader at "
                + leader.getHostString()
                + " port "
                + leader.getPort()
                + " did not respond; the request may still be executed: "
                + reason));
  }

  /**
   * Whether the request cannot have been executed because no connection was made. A reset
   * connection fails with the same exception class, but its request may have been executed.
   * Repeating it would then fail, and the client would wrongly conclude that it was not executed.
   */
  static boolean wasNeverSent(@Nullable Throwable failure) {
    return failure instanceof ConnectException
        || (failure instanceof StreamTcpException tcp
            && String.valueOf(tcp.getMessage()).startsWith("Tcp command [Connect("));
  }

  private CompletionStage<Outcome> toOutcome(
      InetSocketAddress leader, HttpResponse leaderResponse, boolean streams) {
    int status = leaderResponse.status().intValue();
    boolean rejectedAsUnknown = status == FORBIDDEN && leaderResponse.getHeader(INDEX).isEmpty();
    if (status == NOT_LEADER || status == LEADERSHIP_LOST || rejectedAsUnknown) {
      leaderResponse.discardEntityBytes(materializer);
      return CompletableFuture.completedFuture(
          status == LEADERSHIP_LOST
              ? unanswered(leader, "it lost leadership or can no longer write")
              : new NotExecuted());
    }
    if (streams && !shouldBuffer(leaderResponse)) {
      return CompletableFuture.completedFuture(new Answered(streamed(leaderResponse)));
    }
    CompletionStage<Boolean> caughtUp =
        streams
            ? CompletableFuture.completedFuture(true)
            : readIndexWait.awaitIndex(lastIndex(leaderResponse).orElse(0L));
    return leaderResponse
        .entity()
        .toStrict(BODY_TIMEOUT.toMillis(), materializer)
        .thenCombine(
            caughtUp, (body, reached) -> new Answered(buffered(leaderResponse, body.getData())));
  }

  /** Whether to buffer the response, so that a client never gets a truncated one. */
  private static boolean shouldBuffer(HttpResponse leaderResponse) {
    var length = leaderResponse.entity().getContentLengthOption();
    return length.isPresent() && length.getAsLong() <= MAX_BUFFERED_BYTES;
  }

  private static ApiResponse buffered(HttpResponse leaderResponse, ByteString body) {
    int status = leaderResponse.status().intValue();
    return withHeadersOf(
        leaderResponse,
        new ApiResponse(
            status, contentType(leaderResponse), List.of(), new ApiResponse.InMemory(body)));
  }

  private static ApiResponse streamed(HttpResponse leaderResponse) {
    return ApiResponse.stream(
        leaderResponse.status().intValue(),
        contentType(leaderResponse),
        leaderResponse.entity().getDataBytes());
  }

  private static ApiResponse withHeadersOf(HttpResponse leaderResponse, ApiResponse response) {
    ApiResponse result = response;
    for (HttpHeader header : leaderResponse.getHeaders()) {
      if (header.name().startsWith("X-") && !header.is(INDEX.toLowerCase(Locale.ROOT))) {
        result = result.with(header.name(), header.value());
      }
    }
    return result;
  }

  private static Optional<String> contentType(HttpResponse leaderResponse) {
    return leaderResponse.entity().getContentType().equals(ContentTypes.NO_CONTENT_TYPE)
        ? Optional.empty()
        : Optional.of(leaderResponse.entity().getContentType().toString());
  }

  /**
   * Executes a request that another manager has forwarded. The response carries the log index that
   * the other manager must reach before it passes the response on to its client.
   */
  public static CompletionStage<HttpResponse> receive(
      ControlRequest request, ForwardedApi api, SwarmJournal journal, AbandonedRequests abandoned) {
    HttpRequest http = request.http();
    String target = http.getUri().toRelative().toString().substring(PATH.length());
    Principal principal = principal(request);
    return api.handle(
            http.withUri(target)
                .withEntity(request.entity())
                .removeHeader(RAW_TARGET)
                .removeHeader(PRINCIPAL)
                .addHeader(RawHeader.create(PRINCIPAL, principal.toString()))
                .addHeader(RawHeader.create(RAW_TARGET, target)),
            principal,
            abandoned.clientLeft(request))
        .thenApply(
            response -> {
              journal.notifyOfCommits(request.identity().node().value());
              return response.addHeader(
                  RawHeader.create(INDEX, Long.toString(journal.log().lastIndex())));
            });
  }

  /**
   * The client as stated by the forwarding manager, marked with that manager's id. If the manager
   * states anything other than a client, it acts as itself.
   */
  private static Principal principal(ControlRequest request) {
    NodeId manager = request.identity().node();
    return request
        .header(PRINCIPAL)
        .map(Principal::parse)
        .filter(Principal::isClient)
        .map(client -> client.viaManager(manager))
        .orElseGet(() -> Principal.node(manager));
  }
}
