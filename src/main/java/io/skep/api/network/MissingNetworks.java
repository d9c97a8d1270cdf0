package io.skep.api.network;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Json;
import io.skep.api.proxy.LocalNetworks;
import io.skep.model.Failures;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Improves the error message when a service uses a network that only this host's Docker Engine has.
 * Runs on the node that received the request, as the leader's engine may have other networks.
 */
public final class MissingNetworks {
  private static final Pattern NOT_FOUND = Pattern.compile("network (.+) not found");
  private static final String LOCAL_SCOPE_MESSAGE =
      " cannot be used with services. Only networks scoped to the swarm can be used, such as those"
          + " created with the overlay driver.";

  private final LocalNetworks local;

  public MissingNetworks(LocalNetworks local) {
    this.local = local;
  }

  /** Wraps a handler so that a network missing from the swarm is looked up on the local engine. */
  public Handler withExplanation(Handler handler) {
    return request ->
        invoke(handler, request)
            .handle((response, failure) -> explain(request, response, failure))
            .thenCompose(response -> response);
  }

  private static CompletionStage<ApiResponse> invoke(Handler handler, ApiRequest request) {
    try {
      return handler.handle(request);
    } catch (ApiException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private CompletionStage<ApiResponse> explain(
      ApiRequest request, @Nullable ApiResponse response, @Nullable Throwable failure) {
    Matcher missing = NOT_FOUND.matcher(errorMessage(response, failure));
    CompletionStage<ApiResponse> original =
        response == null
            ? CompletableFuture.failedFuture(
                failure == null ? new IllegalStateException("no answer") : failure)
            : CompletableFuture.completedFuture(response);
    return missing.matches()
        ? local
            .find(request, missing.group(1))
            .thenCompose(found -> found.status() == 200 ? localScopeError(found) : original)
        : original;
  }

  /** The error message of a response with status 500; empty for any other response. */
  private static String errorMessage(@Nullable ApiResponse response, @Nullable Throwable failure) {
    Throwable cause = failure == null ? null : Failures.unwrap(failure);
    if (cause instanceof ApiException refusal) {
      return refusal.status() == 500 ? refusal.message() : "";
    }
    return response != null && response.status() == 500 ? text(response, "message") : "";
  }

  private static CompletionStage<ApiResponse> localScopeError(ApiResponse found) {
    return CompletableFuture.failedFuture(
        new ApiException(403, "The network " + text(found, "Name") + LOCAL_SCOPE_MESSAGE));
  }

  private static String text(ApiResponse response, String field) {
    if (!(response.body() instanceof ApiResponse.InMemory whole)) {
      return "";
    }
    try {
      return Json.tree(whole.bytes()).path(field).asText();
    } catch (IOException malformed) {
      throw new ApiException(
          502, "the engine's response is not valid JSON: " + malformed.getMessage());
    }
  }
}
