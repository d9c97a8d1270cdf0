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

/**
 * A request whose head has arrived, with what the {@link RequestFilter} has decided on it. Not
 * thread-safe.
 */
public final class IncomingRequest {
  private final ApiPeer peer;
  private final MessageInput input;
  private final Duplex client;
  private final RequestBody reader;
  private RequestHead head;
  private RequestTarget target;
  private Principal principal;
  private @Nullable ByteString body;
  private @Nullable PassThrough engine;
  private @Nullable ApiResponse answer;
  private Rights shown = Rights.ALL;
  private final List<BooleanSupplier> conditions = new ArrayList<>();
  private final Queue<Outcome> listeners = new ConcurrentLinkedQueue<>();
  private final Queue<Outcome> patient = new ConcurrentLinkedQueue<>();
  private ApiRequest.@Nullable Attachment attachment;
  private boolean recorded;
  private @Nullable String sentPath;

  /** Learns how a request has ended, before its client does. */
  @FunctionalInterface
  public interface Outcome {
    /**
     * Is called once, on any thread.
     *
     * @param status 0 if there was no response
     * @param body empty if it is streamed or passed on from an engine
     */
    void ended(int status, ByteString body);
  }

  IncomingRequest(
      ApiPeer peer, RequestHead head, MessageInput input, Duplex client, RequestBody reader) {
    this.reader = reader;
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
      body = reader.read(head, input, client);
      // A client can take as long as it likes to send it.
      if (!conditions.stream().allMatch(BooleanSupplier::getAsBoolean)) {
        throw new ApiException(
            403, "authorization denied: it has ended while the request was sent");
      }
    }
    return body;
  }

  /** Returns the body as JSON; throws {@link ApiException} if it is none. */
  public JsonNode json() throws IOException {
    return JsonBody.read(body());
  }

  /** Returns it as a handler would get it now, but without an id and the variables of its path. */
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

  /** Replaces the body, which has been read. */
  public void replaceBody(JsonNode other) {
    body = Json.line(other);
  }

  /** Names the client, and drops its credentials so that no engine sees them. */
  public void actAs(Principal who) {
    principal = who;
    head = head.withHeaders(head.headers().without("authorization"::equals));
  }

  /** Replaces a segment of the path, counted from 0, by an id. */
  public void pin(int segment, String id) {
    sentPath = sentPath();
    String[] parts = target.path().split("/", -1);
    parts[segment + 1] = URLEncoder.encode(id, StandardCharsets.UTF_8);
    target =
        new RequestTarget(
            target.version(), target.versionText(), String.join("/", parts), target.rawQuery());
    head = head.withTarget(target.toString());
  }

  /** Returns the path with the names that the client has used. */
  public String sentPath() {
    return sentPath == null ? target.path() : sentPath;
  }

  /** Replaces the query, given without the question mark. */
  public void replaceQuery(String rawQuery) {
    target = new RequestTarget(target.version(), target.versionText(), target.path(), rawQuery);
    head = head.withTarget(target.toString());
  }

  /** Gives a parameter another value, which is encoded already. */
  public void replaceParameter(String name, String encoded) {
    replaceQuery(
        Stream.concat(
                Stream.of(name + "=" + encoded),
                Stream.of(target.rawQuery().split("&")).filter(it -> !it.startsWith(name + "=")))
            .collect(Collectors.joining("&")));
  }

  /** Names the request's approval to its handler; null for none, whatever the client has sent. */
  public void name(@Nullable ApprovalHeader approval) {
    if (approval != null
        || head.headers().value(ApprovalHeader.NAME).isPresent()
        || head.headers().value(ApprovalHeader.LACKING).isPresent()) {
      var others =
          head.headers()
              .without(ApprovalHeader.NAME::equalsIgnoreCase)
              .without(ApprovalHeader.LACKING::equalsIgnoreCase);
      head =
          head.withHeaders(
              approval == null ? others : others.with(ApprovalHeader.NAME, approval.value()));
    }
  }

  /** Sets a header for the handler, whatever the client has sent in it. */
  public void setHeader(String name, String value) {
    head = head.withHeaders(head.headers().without(name::equalsIgnoreCase).with(name, value));
  }

  /** Has another engine answer than this host's. */
  public void sendTo(PassThrough other) {
    engine = other;
  }

  /** Answers without a handler. */
  public void answerWith(ApiResponse response) {
    answer = response;
  }

  /** Has the handler leave out of its response what these rights do not cover. */
  public void showOnly(Rights rights) {
    shown = rights;
  }

  public void attach(ApiRequest.Attachment forHandler) {
    attachment = forHandler;
  }

  /** Cuts a long response off within seconds when this is no longer true. */
  public void continueWhile(BooleanSupplier condition) {
    conditions.add(condition);
  }

  /** Adds one who learns the outcome. */
  public void onOutcome(Outcome listener) {
    listeners.add(listener);
  }

  /**
   * Adds one who learns the outcome only at the end of the response. Of a body that is passed on
   * from an engine it gets the last line, and of a response that breaks off the status 0.
   */
  public void onWholeAnswer(Outcome listener) {
    patient.add(listener);
  }

  boolean awaitsWholeAnswer() {
    return !patient.isEmpty();
  }

  /** Notes that the request is in the log already. */
  public void markRecorded() {
    recorded = true;
  }

  public boolean isRecorded() {
    return recorded;
  }

  /** Tells the outcome, unless one was told before. Thread-safe. */
  void ended(int status, ByteString answered) {
    tell(listeners, status, answered);
    tell(patient, status, answered);
  }

  /** Tells the status of a response whose body is still to come. Thread-safe. */
  void begunWith(int status) {
    tell(listeners, status, ByteString.emptyByteString());
  }

  private static void tell(Queue<Outcome> listeners, int status, ByteString answered) {
    for (Outcome listener = listeners.poll(); listener != null; listener = listeners.poll()) {
      listener.ended(status, answered);
    }
  }

  void ended(int status) {
    ended(status, ByteString.emptyByteString());
  }

  Optional<PassThrough> engine() {
    return Optional.ofNullable(engine);
  }

  Optional<ApiResponse> answer() {
    return Optional.ofNullable(answer);
  }

  Rights shown() {
    return shown;
  }

  ApiRequest.@Nullable Attachment attachment() {
    return attachment;
  }

  List<BooleanSupplier> conditions() {
    return conditions;
  }

  /** Writes this head and the body, which is streamed unless it was read before. */
  void forward(RequestHead lowered, ByteOutput to) throws IOException {
    if (body == null) {
      to.write(lowered.bytes());
      input.copyBody(BodyFraming.of(head), to);
      return;
    }
    to.write(
        lowered
            .withHeaders(
                lowered
                    .headers()
                    .without(Set.of("content-length", "transfer-encoding", "expect")::contains)
                    .with("Content-Length", Integer.toString(body.size())))
            .bytes());
    to.write(body.toArrayUnsafe());
  }
}
