package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import io.skep.automation.registry.RegistryEngine;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.util.ByteString;

/**
 * Queries registries through the local engine, which knows the mirrors, proxies and root
 * certificates.
 */
public final class RegistryLookup implements RegistryEngine {

  /** Timeout for finding a digest, in seconds; the same as in Docker Swarm's manager. */
  private static final int PATIENCE = 20;

  private final EngineProxy engineProxy;

  /** Uses this engine. */
  public RegistryLookup(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  /**
   * Returns the current digest of an image.
   *
   * @param auth value of the {@code X-Registry-Auth} header; empty for none
   * @return fails if the registry does not provide it
   */
  public CompletionStage<String> digest(String image, String auth) {
    Headers headers =
        auth.isEmpty()
            ? Headers.NONE
            : new Headers(List.of(new Headers.Header("X-Registry-Auth", auth)));
    String path = "/distribution/" + encoded(image) + "/json";
    return engineProxy
        .send("GET", ApiVersion.MAXIMUM, path, headers, ByteString.emptyByteString())
        .thenApply(RegistryLookup::digest)
        .toCompletableFuture()
        .orTimeout(PATIENCE, TimeUnit.SECONDS);
  }

  @Override
  public String fetchDigest(String image, String credentials)
      throws IOException, InterruptedException {
    return await(digest(image, credentials));
  }

  @Override
  public byte[] info() throws IOException, InterruptedException {
    EngineClient.Answer answer = await(engineProxy.get(ApiVersion.MAXIMUM, "/info"));
    if (answer.head().status() != 200) {
      throw new IOException("the engine answers with status " + answer.head().status());
    }
    return answer.body().toArray();
  }

  private static <T> T await(CompletionStage<T> stage) throws IOException, InterruptedException {
    try {
      return stage.toCompletableFuture().get(PATIENCE, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause();
      throw new IOException(
          cause == null || cause instanceof TimeoutException
              ? "no answer within " + PATIENCE + " s"
              : String.valueOf(cause.getMessage()),
          e);
    }
  }

  private static String digest(EngineClient.Answer answer) {
    try {
      JsonNode said = Json.tree(answer.body());
      String digest = said.at("/Descriptor/digest").asText("");
      if (digest.isEmpty()) {
        throw new ApiException(answer.head().status(), said.path("message").asText());
      }
      return digest;
    } catch (IOException malformed) {
      throw new ApiException(502, "the engine's answer is no JSON: " + malformed.getMessage());
    }
  }

  private static String encoded(String image) {
    return URLEncoder.encode(image, StandardCharsets.UTF_8).replace("%2F", "/").replace("%3A", ":");
  }
}
