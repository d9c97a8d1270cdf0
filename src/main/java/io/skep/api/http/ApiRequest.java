package io.skep.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.message.Headers;
import io.skep.model.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A parsed HTTP request to the daemon's API.
 *
 * @param id unique within one run of the daemon; recorded as the cause of resulting events
 * @param principal the client: the user behind a unix socket, or the address of a TCP client
 * @param version the API version of the response, {@link ApiVersion#MAXIMUM} if the path has none
 * @param versioned whether the path has a version
 * @param method in upper case
 * @param path without the version, percent-encoded as sent
 * @param variables the parts of the path that the route's pattern names, decoded
 * @param rawQuery as sent, without the question mark
 * @param body the complete body, limited in size; empty if there is none
 * @param clientLeft whether the client has disconnected; long-running handlers poll it
 * @param readRights the rights that decide which objects the response may include
 * @param attachment null if the authorization filter has attached nothing, or ran on another
 *     manager
 */
public record ApiRequest(
    String id,
    Principal principal,
    Instant receivedAt,
    ApiVersion version,
    boolean versioned,
    String method,
    String path,
    Map<String, String> variables,
    String rawQuery,
    Query query,
    Headers headers,
    ByteString body,
    BooleanSupplier clientLeft,
    Rights readRights,
    @Nullable Attachment attachment) {
  /** Work that the authorization filter has done, which a handler in the same daemon can reuse. */
  public interface Attachment {}

  /** Creates a request with full read rights whose client never disconnects. */
  public ApiRequest(
      String id,
      Principal principal,
      Instant receivedAt,
      ApiVersion version,
      boolean versioned,
      String method,
      String path,
      Map<String, String> variables,
      String rawQuery,
      Query query,
      Headers headers,
      ByteString body) {
    this(
        id,
        principal,
        receivedAt,
        version,
        versioned,
        method,
        path,
        variables,
        rawQuery,
        query,
        headers,
        body,
        () -> false,
        Rights.ALL,
        null);
  }

  public ApiRequest {
    variables = Map.copyOf(variables);
  }

  public ApiRequest withId(String other) {
    return with(other, rawQuery, body, readRights);
  }

  public ApiRequest withBody(ByteString other) {
    return with(id, rawQuery, other, readRights);
  }

  public ApiRequest withRawQuery(String other) {
    return with(id, other, body, readRights);
  }

  public ApiRequest withReadRights(Rights rights) {
    return with(id, rawQuery, body, rights);
  }

  private ApiRequest with(String newId, String newQuery, ByteString newBody, Rights newReadRights) {
    return new ApiRequest(
        newId,
        principal,
        receivedAt,
        version,
        versioned,
        method,
        path,
        variables,
        newQuery,
        newQuery.equals(rawQuery) ? query : Query.parse(newQuery),
        headers,
        newBody,
        clientLeft,
        newReadRights,
        attachment);
  }

  /** Throws {@link ApiException} if the client has disconnected, to abort long-running work. */
  public void requireConnected() {
    if (clientLeft.getAsBoolean()) {
      throw new ApiException(400, "the client has closed its side of the connection");
    }
  }

  /** Returns a variable of the route's pattern, such as "id"; throws if there is none. */
  public String variable(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new IllegalArgumentException(
          "variable: " + name + " (expected: one of " + variables.keySet() + ")");
    }
    return value;
  }

  /** Parses the body. An empty or invalid one causes a 400 with Docker Engine's message. */
  public JsonNode json() {
    return JsonBody.read(body);
  }

  public JsonNode jsonOrEmpty() {
    return body.isEmpty() ? Json.object() : json();
  }

  /**
   * Parses the {@code filters} parameter, in either of Docker's JSON forms. A malformed one gives
   * {@code errorStatus}: Docker Engine sends 400 for services, 500 for tasks, nodes and events.
   */
  public Map<String, List<String>> filters(int errorStatus) {
    return Filters.parse(query.text("filters"), errorStatus);
  }

  public boolean isDryRun() {
    return query().flag("dryRun");
  }

  /** Whether the client's read rights are restricted. A forwarded request loses the restriction. */
  public boolean isRestricted() {
    return !readRights.equals(Rights.ALL);
  }

  public boolean canRead(Kind kind, @Nullable Map<String, String> labels) {
    return !isRestricted()
        || readRights.allows(new Action(Verb.READ, kind, labels == null ? Map.of() : labels));
  }
}
