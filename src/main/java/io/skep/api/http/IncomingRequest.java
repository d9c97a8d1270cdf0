package io.skep.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Rights;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.ByteOutput;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.model.Principal;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** A request whose head has arrived, with the access decisions about it. Not thread-safe. */
public final class IncomingRequest {
  private final ApiPeer peer;
  private final MessageInput input;
  private final Duplex client; // the client's connection
  private final RequestBody bodyReader;
  private RequestHead head;
  private RequestTarget target;
  private Principal principal;
  private @Nullable ByteString body;
  private @Nullable EngineUpstream engine;
  private @Nullable ApiResponse presetResponse;
  private Rights readRights = Rights.ALL;
  private final List<BooleanSupplier> authChecks = new ArrayList<>();
  private final Queue<OutcomeListener> listeners = new ConcurrentLinkedQueue<>();
  private final Queue<OutcomeListener> endListeners = new ConcurrentLinkedQueue<>();
  private ApiRequest.@Nullable Attachment attachment;
  private boolean recorded;
  private @Nullable String sentPath;

  /** Is notified of a request's outcome before the client is. */
  @FunctionalInterface
  public interface OutcomeListener {
    /**
     * Called once, on any thread, with status 0 if there was no response. The body is empty if it
     * is streamed or proxied from a Docker Engine.
     */
    void onOutcome(int status, ByteString body);
  }

  IncomingRequest(
      ApiPeer peer, RequestHead head, MessageInput input, Duplex client, RequestBody bodyReader) {
    this.bodyReader = bodyReader;
    this.peer = peer;
    this.head = head;
    this.input = input;
    this.client = client;
    this.target = RequestTarget.parse(head.target());
    this.principal = peer.principal();
  }

  public ApiPeer peer() {
    return peer;
  }

  public RequestHead head() {
    return head;
  }

  public RequestTarget target() {
    return target;
  }

  public Query query() {
    return Query.parse(target.rawQuery());
  }

  public Principal principal() {
    return principal;
  }

  /** Reads the whole body, once; throws {@link ApiException} if it is too large. */
  public ByteString body() throws IOException {
    if (body == null) {
      body = bodyReader.read(head, input, client);
      // Authorization may have ended while a slow client was sending the body.
      if (!authChecks.stream().allMatch(BooleanSupplier::getAsBoolean)) {
        throw new ApiException(
            403, "authorization denied: it has ended while the request was sent");
      }
    }
    return body;
  }

  public JsonNode json() throws IOException {
    return JsonBody.read(body());
  }

  /** Returns the request as a handler would get it, but without an id and path variables. */
  public ApiRequest toApiRequest() throws IOException {
    return new ApiRequest(
        "",
        principal,
        Instant.now(),
        target.version().orElse(ApiVersion.MAXIMUM),
        target.version().isPresent(),
        head.method(),
        target.path(),
        Map.of(),
        target.rawQuery(),
        query(),
        head.headers(),
        body());
  }

  /** Replaces the body. The original body must have been read. */
  public void replaceBody(JsonNode other) {
    body = Json.line(other);
  }

  /** Sets the authenticated client, and drops its credentials so no Docker Engine sees them. */
  public void actAs(Principal authenticated) {
    principal = authenticated;
    head = head.withHeaders(head.headers().without("authorization"::equals));
  }

  /** Replaces a segment of the path, counted from 0, with the id that it resolves to. */
  public void replacePathSegment(int segment, String id) {
    sentPath = sentPath();
    String[] parts = target.path().split("/", -1);
    parts[segment + 1] = URLEncoder.encode(id, StandardCharsets.UTF_8);
    target =
        new RequestTarget(
            target.version(), target.versionText(), String.join("/", parts), target.rawQuery());
    head = head.withTarget(target.toString());
  }

  /** Returns the path as the client sent it, before any {@link #replacePathSegment}. */
  public String sentPath() {
    return sentPath == null ? target.path() : sentPath;
  }

  /** Replaces the query, given without the question mark. */
  public void replaceQuery(String rawQuery) {
    target = new RequestTarget(target.version(), target.versionText(), target.path(), rawQuery);
    head = head.withTarget(target.toString());
  }

  /** Sets a query parameter to a value that is already URL-encoded. */
  public void replaceParameter(String name, String encoded) {
    replaceQuery(
        Stream.concat(
                Stream.of(name + "=" + encoded),
                Stream.of(target.rawQuery().split("&")).filter(it -> !it.startsWith(name + "=")))
            .collect(Collectors.joining("&")));
  }

  /** Sets the internal header that states a second user's approval; drops forged ones. */
  public void setApproval(@Nullable ApprovalHeader approval) {
    if (approval != null
        || head.headers().value(ApprovalHeader.NAME).isPresent()
        || head.headers().value(ApprovalHeader.MISSING_HEADER).isPresent()) {
      var others =
          head.headers()
              .without(ApprovalHeader.NAME::equalsIgnoreCase)
              .without(ApprovalHeader.MISSING_HEADER::equalsIgnoreCase);
      head =
          head.withHeaders(
              approval == null ? others : others.with(ApprovalHeader.NAME, approval.value()));
    }
  }

  /** Sets a header for the handler, replacing any that the client sent under this name. */
  public void setHeader(String name, String value) {
    head = head.withHeaders(head.headers().without(name::equalsIgnoreCase).with(name, value));
  }

  /** Proxies the request to another Docker Engine instead of this host's. */
  public void sendTo(EngineUpstream other) {
    engine = other;
  }

  /** Sets the response, so that no handler runs. */
  public void respondWith(ApiResponse response) {
    presetResponse = response;
  }

  /** Makes the handler omit from its response the objects that these rights do not cover. */
  public void restrictReadsTo(Rights rights) {
    readRights = rights;
  }

  /** Passes on work that the authorization filter has done, so that the handler can reuse it. */
  public void attach(ApiRequest.Attachment forHandler) {
    attachment = forHandler;
  }

  /** Adds an authorization check; a long response is cut off within seconds once it fails. */
  public void abortUnless(BooleanSupplier condition) {
    authChecks.add(condition);
  }

  public void onOutcome(OutcomeListener listener) {
    listeners.add(listener);
  }

  /**
   * Adds a listener that is notified only at the end of the response. For a proxied response it
   * gets the last line of the body, and status 0 if the response breaks off.
   */
  public void onResponseEnd(OutcomeListener listener) {
    endListeners.add(listener);
  }

  boolean hasEndListeners() {
    return !endListeners.isEmpty();
  }

  /** Notes that the request is already in the audit log, so that it is not logged twice. */
  public void markRecorded() {
    recorded = true;
  }

  public boolean isRecorded() {
    return recorded;
  }

  /** Notifies the listeners that have not been notified yet. Thread-safe. */
  void notifyEnd(int status, ByteString responseBody) {
    notifyListeners(listeners, status, responseBody);
    notifyListeners(endListeners, status, responseBody);
  }

  /** Notifies the {@link #onOutcome} listeners before the body is sent. Thread-safe. */
  void notifyStatus(int status) {
    notifyListeners(listeners, status, ByteString.emptyByteString());
  }

  private static void notifyListeners(
      Queue<OutcomeListener> listeners, int status, ByteString responseBody) {
    for (OutcomeListener listener = listeners.poll();
        listener != null;
        listener = listeners.poll()) {
      listener.onOutcome(status, responseBody);
    }
  }

  void notifyEnd(int status) {
    notifyEnd(status, ByteString.emptyByteString());
  }

  Optional<EngineUpstream> engineOverride() {
    return Optional.ofNullable(engine);
  }

  Optional<ApiResponse> presetResponse() {
    return Optional.ofNullable(presetResponse);
  }

  Rights readRights() {
    return readRights;
  }

  ApiRequest.@Nullable Attachment attachment() {
    return attachment;
  }

  List<BooleanSupplier> authChecks() {
    return authChecks;
  }

  /** Writes the given head and this request's body, which is streamed unless it was read before. */
  void forward(RequestHead engineHead, ByteOutput to) throws IOException {
    if (body == null) {
      to.write(engineHead.bytes());
      input.copyBody(BodyFraming.of(head), to);
      return;
    }
    to.write(
        engineHead
            .withHeaders(
                engineHead
                    .headers()
                    .without(Set.of("content-length", "transfer-encoding", "expect")::contains)
                    .with("Content-Length", Integer.toString(body.size())))
            .bytes());
    to.write(body.toArrayUnsafe());
  }
}
