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
 * Sends requests from a manager to the leader on the manager's own behalf, with Java records as
 * JSON bodies. Clients cannot reach these routes.
 */
public final class InternalRequest {
  public static final String PATH_PREFIX = "/skep/internal/";

  private static final ObjectMapper JSON =
      JsonMapper.builder().addModule(new JavaTimeModule()).build();

  private InternalRequest() {}

  /**
   * Sends a record to the leader, or to {@code localHandler} if this manager is the leader. Fails
   * with {@link ApiException} if the leader reports an error.
   */
  public static CompletionStage<Void> send(
      ManagerGate gate, Principal principal, String path, Record body, Handler localHandler) {
    return exchange(gate, principal, path, body, localHandler).thenAccept(response -> {});
  }

  /** Like {@link #send}, but returns the record that the leader passed to {@link #response}. */
  public static <T extends Record> CompletionStage<T> call(
      ManagerGate gate,
      Principal principal,
      String path,
      Record body,
      Handler localHandler,
      Class<T> type) {
    return exchange(gate, principal, path, body, localHandler)
        .thenApply(response -> JSON.convertValue(response.get(), type));
  }

  /** Like {@link #call}, for a caller that knows that this node is a manager. */
  public static <T extends Record> CompletionStage<T> call(
      ActiveSwarm swarm,
      Principal principal,
      String path,
      Record body,
      Handler localHandler,
      Class<T> type) {
    return exchange(
            swarm,
            principal,
            path,
            body,
            request -> swarm.leader().runOnLeader(request, localHandler))
        .thenApply(response -> JSON.convertValue(response.get(), type));
  }

  public static ApiResponse response(Record body) {
    return ApiResponse.json(200, JSON.valueToTree(body));
  }

  private static CompletionStage<Supplier<JsonNode>> exchange(
      ManagerGate gate, Principal principal, String path, Record body, Handler localHandler) {
    return exchange(gate.activeSwarm(), principal, path, body, gate.onLeader(localHandler));
  }

  private static CompletionStage<Supplier<JsonNode>> exchange(
      ActiveSwarm swarm, Principal principal, String path, Record body, Handler leaderHandler) {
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
        .thenCompose(leaderHandler::handle)
        .thenApply(
            response -> {
              if (!(response.body() instanceof ApiResponse.InMemory(ByteString bytes))) {
                return JSON::nullNode;
              }
              Supplier<JsonNode> json = () -> request.withBody(bytes).json();
              if (response.status() >= 400) {
                throw new ApiException(response.status(), json.get().path("message").asText());
              }
              return json;
            });
  }

  public static <T extends Record> T parseBody(ApiRequest request, Class<T> type) {
    return JSON.convertValue(request.json(), type);
  }
}
