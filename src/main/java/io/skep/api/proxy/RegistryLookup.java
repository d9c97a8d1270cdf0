package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.RequestHead;
import io.skep.automation.registry.RegistryEngine;
import io.skep.external.registry.LoginCheck;
import io.skep.external.registry.NodeLogins;
import io.skep.model.image.PinnedImage;
import io.skep.model.image.PullFailure;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.util.ByteString;

/**
 * Queries image registries through the local Docker Engine, which knows the mirrors, proxies and
 * root certificates. A <em>login</em> is the value of an {@code X-Registry-Auth} header.
 */
public final class RegistryLookup implements RegistryEngine, LoginCheck {
  private static final String AUTH_HEADER = "X-Registry-Auth";
  private static final int LOGIN_CHECK_TIMEOUT_SECONDS = 10;

  /** The same timeout as Docker Swarm's manager uses to find a digest. */
  private static final int LOOKUP_TIMEOUT_SECONDS = 20;

  private final EngineProxy engineProxy;

  public RegistryLookup(EngineProxy engineProxy) {
    this.engineProxy = engineProxy;
  }

  /**
   * Returns the current digest of an image, using the node's own login where a pull would. The
   * client's login may be empty. Fails if the registry does not provide the digest.
   */
  public CompletionStage<String> digest(String image, String clientLogin) {
    return CompletableFuture.supplyAsync(
            () -> selectLogin(image, clientLogin), Thread::startVirtualThread)
        .thenCompose(login -> requestDigest(image, login));
  }

  /** Adds the login that a pull on this node would use to a client's image lookup. Blocks. */
  RequestHead withRegistryLogin(RequestHead head, RequestTarget target) {
    if (!head.method().equals("GET") || !head.target().contains("/distribution/")) {
      return head;
    }
    List<String> path = target.segments();
    if (path.size() < 3
        || !path.getFirst().equals("distribution")
        || !path.getLast().equals("json")) {
      return head;
    }
    String image = String.join("/", path.subList(1, path.size() - 1));
    if (!engineProxy.logins().allowsNodeLogin(image)) {
      return head;
    }
    String login = selectLogin(image, head.headers().value(AUTH_HEADER).orElse(""));
    Headers others = head.headers().without(AUTH_HEADER::equalsIgnoreCase);
    return head.withHeaders(login.isEmpty() ? others : others.with(AUTH_HEADER, login));
  }

  /** Selects the client's login or this node's, skipping those that the registry refuses. */
  private String selectLogin(String image, String clientLogin) {
    NodeLogins logins = engineProxy.logins();
    try {
      // Each attempt yields its login, and whether the registry has refused that login.
      return logins
          .tryLogins(
              image,
              clientLogin,
              login ->
                  Map.entry(
                      login,
                      logins.allowsNodeLogin(image) && check(image, login) == Verdict.REFUSED),
              Map.Entry::getValue)
          .result()
          .getKey();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  @Override
  public Verdict check(String image, String login) {
    if (PinnedImage.of(image).isPresent()) {
      return Verdict.UNKNOWN; // An image deployed by its ID is in no registry.
    }
    try {
      var _ = await(requestDigest(image, login), LOGIN_CHECK_TIMEOUT_SECONDS);
      return Verdict.ACCEPTED;
    } catch (IOException e) {
      return switch (PullFailure.ofEngineError(String.valueOf(e.getMessage()))) {
        case LOGIN_REFUSED, LOGIN_REFUSED_OR_MISSING -> Verdict.REFUSED;
        case MISSING -> Verdict.ACCEPTED; // the login works, but the image is missing
        case OTHER -> Verdict.UNKNOWN;
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Verdict.UNKNOWN;
    }
  }

  @Override
  public Optional<JsonNode> fetchDistribution(String image, String login) {
    try {
      EngineClient.Response response = await(send(image, login), LOOKUP_TIMEOUT_SECONDS);
      return response.head().status() == 200
          ? Optional.of(Json.tree(response.body()))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private CompletionStage<String> requestDigest(String image, String login) {
    return send(image, login).thenApply(RegistryLookup::parseDigest);
  }

  private CompletionStage<EngineClient.Response> send(String image, String login) {
    Headers headers = login.isEmpty() ? Headers.NONE : Headers.NONE.with(AUTH_HEADER, login);
    String path = "/distribution/" + encoded(image) + "/json";
    return engineProxy
        .send("GET", ApiVersion.MAXIMUM, path, headers, ByteString.emptyByteString())
        .toCompletableFuture()
        .orTimeout(LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public String fetchDigest(String image, String login) throws IOException, InterruptedException {
    return await(requestDigest(image, login), LOOKUP_TIMEOUT_SECONDS);
  }

  @Override
  public byte[] info() throws IOException, InterruptedException {
    EngineClient.Response response =
        await(engineProxy.get(ApiVersion.MAXIMUM, "/info"), LOOKUP_TIMEOUT_SECONDS);
    if (response.head().status() != 200) {
      throw new IOException("the engine answers with status " + response.head().status());
    }
    return response.body().toArray();
  }

  private static <T> T await(CompletionStage<T> stage, int seconds)
      throws IOException, InterruptedException {
    try {
      return stage.toCompletableFuture().get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      Throwable cause = e.getCause();
      throw new IOException(
          cause == null || cause instanceof TimeoutException
              ? "no answer within " + seconds + " s"
              : String.valueOf(cause.getMessage()),
          e);
    }
  }

  private static String parseDigest(EngineClient.Response response) {
    try {
      JsonNode json = Json.tree(response.body());
      String digest = json.at("/Descriptor/digest").asText("");
      if (digest.isEmpty()) {
        throw new ApiException(response.head().status(), json.path("message").asText());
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
