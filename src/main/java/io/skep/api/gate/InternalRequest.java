package io.skep.api.gate;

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
import org.apache.pekko.util.ByteString;

/** Requests that a manager makes to the leader for itself. Clients cannot reach their routes. */
public final class InternalRequest {
  /** What their paths start with. */
  public static final String PREFIX = "/skep/internal/";

  private static final ObjectMapper JSON =
      JsonMapper.builder().addModule(new JavaTimeModule()).build();

  private InternalRequest() {}

  /**
   * Sends a record to the leader; fails with {@link ApiException} unless that reports success.
   *
   * @param here handles it if this manager leads
   */
  public static CompletionStage<Void> send(
      Gate gate, Principal principal, String path, Record body, Handler here) {
    ApiRequest request =
        new ApiRequest(
            gate.manager().ids().next(),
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
        .thenCompose(gate.leading(here)::handle)
        .thenAccept(
            answer -> {
              if (answer.status() >= 400
                  && answer.body() instanceof ApiResponse.Whole(ByteString bytes)) {
                throw new ApiException(
                    answer.status(), request.withBody(bytes).json().path("message").asText());
              }
            });
  }

  /** Returns the record that was sent. */
  public static <T extends Record> T read(ApiRequest request, Class<T> type) {
    return JSON.convertValue(request.json(), type);
  }
}
