package io.skep.api.gate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.message.Headers;
import io.skep.model.Principal;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;

/**
 * Sends requests from a manager to the leader on the manager's own behalf, with records as JSON
 * bodies. Clients cannot reach these routes.
 */
public final class InternalRequest {
  public static final String PREFIX = "/skep/internal/";

  private static final ObjectMapper JSON =
      JsonMapper.builder().addModule(new JavaTimeModule()).build();

  private InternalRequest() {}

  /**
   * Sends a record to the leader; fails with {@link ApiException} if the leader reports an error.
   *
   * @param here handles the request if this manager leads
   */
  public static CompletionStage<Void> send(
      Gate gate, Principal principal, String path, Record body, Handler here) {
    return exchange(gate, principal, path, body, here).thenAccept(answer -> {});
  }

  /** Like {@link #send}, but returns the record that the leader passed to {@link #answer}. */
  public static <T extends Record> CompletionStage<T> ask(
      Gate gate, Principal principal, String path, Record body, Handler here, Class<T> type) {
    return exchange(gate, principal, path, body, here)
        .thenApply(answer -> JSON.convertValue(answer.get(), type));
  }

  /** Like {@link #ask}, for a caller that knows that this node is a manager. */
  public static <T extends Record> CompletionStage<T> ask(
      ActiveSwarm swarm,
      Principal principal,
      String path,
      Record body,
      Handler here,
      Class<T> type) {
    return exchange(swarm, principal, path, body, request -> swarm.leader().lead(request, here))
        .thenApply(answer -> JSON.convertValue(answer.get(), type));
  }

  /** Builds the leader's response to an internal request. */
  public static ApiResponse answer(Record body) {
    return ApiResponse.json(200, JSON.valueToTree(body));
  }

  private static CompletionStage<Supplier<JsonNode>> exchange(
      Gate gate, Principal principal, String path, Record body, Handler here) {
    return exchange(gate.manager(), principal, path, body, gate.leading(here));
  }

  private static CompletionStage<Supplier<JsonNode>> exchange(
      ActiveSwarm swarm, Principal principal, String path, Record body, Handler leader) {
    ApiRequest request =
        new ApiRequest(
            swarm.ids().next(),
            principal,
            Instant.now(),
            ApiVersion.MAXIMUM,
            false,
            "POST",
            path,
            Map.of(),
            "",
            Query.NONE,
            Headers.NONE,
            Json.line(JSON.valueToTree(body)));
    return CompletableFuture.completedFuture(request)
        .thenCompose(leader::handle)
        .thenApply(
            answer -> {
              if (!(answer.body() instanceof ApiResponse.Whole(ByteString bytes))) {
                return JSON::nullNode;
              }
              Supplier<JsonNode> json = () -> request.withBody(bytes).json();
              if (answer.status() >= 400) {
                throw new ApiException(answer.status(), json.get().path("message").asText());
              }
              return json;
            });
  }

  /** Parses the body of an internal request. */
  public static <T extends Record> T read(ApiRequest request, Class<T> type) {
    return JSON.convertValue(request.json(), type);
  }
}
