package io.skep.api.proxy;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.EngineUpstream;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import io.skep.external.registry.NodeLogins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards requests to the local Docker Engine, and rechecks its API version, as it may be upgraded
 * while Skep runs.
 */
public final class EngineProxy implements EngineUpstream {

  private static final Logger LOG = LoggerFactory.getLogger(EngineProxy.class);

  private final EngineClient client;
  private final NodeLogins logins; // this node's registry credentials
  private final EngineInfoCache engineInfoCache;

  private EngineProxy(EngineClient client, NodeLogins logins) {
    this.logins = logins;
    this.client = client;
    this.engineInfoCache = new EngineInfoCache(client);
  }

  /** The engine at this address need not be running yet. */
  public static EngineProxy at(ListenAddress address) {
    return at(address, NodeLogins.NONE);
  }

  public static EngineProxy at(ListenAddress address, NodeLogins logins) {
    return new EngineProxy(new EngineClient(address), logins);
  }

  public NodeLogins logins() {
    return logins;
  }

  public EngineClient client() {
    return client;
  }

  /** The engine's last known versions; never blocks, and refreshes them in the background. */
  public EngineFacts facts() {
    return engineInfoCache.facts();
  }

  /** The engine's current versions, or the last known ones if it does not respond in time. */
  public CompletionStage<EngineFacts> freshFacts() {
    return engineInfoCache.freshFacts();
  }

  @Override
  public ApiVersion oldestVersion() {
    return oldestServed(engineInfoCache.facts().oldestVersion());
  }

  /** The oldest API version that Skep supports in front of an engine with this oldest version. */
  public static ApiVersion oldestServed(ApiVersion engineOldest) {
    return engineOldest.higherOf(ApiVersion.MINIMUM).lowerOf(ApiVersion.MAXIMUM);
  }

  /**
   * The API version whose format a client expects in a response from the engine. Without a version
   * in the path, that is the engine's newest, which may be older than Skep's.
   */
  public ApiVersion responseVersion(ApiRequest request) {
    return request.versioned()
        ? request.version()
        : request.version().lowerOf(engineInfoCache.facts().apiVersion());
  }

  /** Like {@link #facts}, but waits for the engine's first response; for virtual threads only. */
  private EngineFacts awaitFacts() {
    EngineFacts facts = facts();
    if (!facts.equals(EngineFacts.UNKNOWN)) {
      return facts;
    }
    try {
      return engineInfoCache.refresh().join();
    } catch (CompletionException unreachable) {
      LOG.debug("cannot read the engine's API version", unreachable);
      return facts;
    }
  }

  @Override
  public Duplex open() throws IOException {
    return client.open();
  }

  /** Like {@link #facts}, but queries the engine instead of returning assumed values; may fail. */
  private CompletionStage<EngineFacts> knownFacts() {
    EngineFacts last = facts();
    return last.equals(EngineFacts.UNKNOWN)
        ? engineInfoCache.refresh()
        : CompletableFuture.completedStage(last);
  }

  private CompletionStage<String> versionedPath(ApiVersion requested, String pathAndQuery) {
    return knownFacts().thenApply(facts -> "/v" + facts.clamp(requested) + pathAndQuery);
  }

  /** Whether the requested API version includes a feature that the engine is too old for. */
  CompletionStage<Boolean> needsEmulation(ApiVersion requested, ApiVersion since) {
    return knownFacts()
        .thenApply(
            facts -> requested.compareTo(since) >= 0 && facts.apiVersion().compareTo(since) < 0)
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(unreachableError(failure)));
  }

  /** Whether {@link #needsEmulation} is true for any of the versions that introduced features. */
  CompletionStage<Boolean> needsAnyEmulation(ApiVersion requested, ApiVersion... versions) {
    CompletionStage<Boolean> any = CompletableFuture.completedStage(false);
    for (ApiVersion since : versions) {
      any = any.thenCombine(needsEmulation(requested, since), Boolean::logicalOr);
    }
    return any;
  }

  /** Adds a registry login, and downgrades a request that is too new for the engine. */
  @Override
  public RequestHead adaptRequest(RequestHead original, RequestTarget target) {
    RequestHead head = new RegistryLookup(this).withRegistryLogin(original, target);
    if (target.version().isEmpty()) {
      return head;
    }
    EngineFacts facts = awaitFacts();
    ApiVersion engineVersion = facts.apiVersion();
    if (target.version().get().compareTo(engineVersion) <= 0 || facts.equals(EngineFacts.UNKNOWN)) {
      return head;
    }
    return head.withTarget(
        DowngradedQuery.of(head.method(), target, engineVersion)
            .withVersion(engineVersion)
            .toString());
  }

  /** Replaces the engine's API version in the headers with Skep's, as clients negotiate by it. */
  @Override
  public ResponseHead adaptResponse(ResponseHead head) {
    engineInfoCache.checkResponse(head);
    if (head.headers().value("Api-Version").isEmpty()) {
      return head;
    }
    List<Headers.Header> rewritten =
        head.headers().all().stream()
            .map(
                header ->
                    header.name().equalsIgnoreCase("Api-Version")
                        ? new Headers.Header(header.name(), ApiVersion.MAXIMUM.toString())
                        : header)
            .toList();
    return head.withHeaders(new Headers(rewritten));
  }

  /** Sends a GET at an API version that the engine supports; fails with 503 if it is down. */
  public CompletionStage<EngineClient.Response> get(ApiVersion requested, String pathAndQuery) {
    return send("GET", requested, pathAndQuery, Headers.NONE, ByteString.emptyByteString());
  }

  CompletionStage<EngineClient.Response> delete(ApiVersion requested, String pathAndQuery) {
    return send("DELETE", requested, pathAndQuery, Headers.NONE, ByteString.emptyByteString());
  }

  CompletionStage<EngineClient.Response> send(
      String method, ApiVersion requested, String pathAndQuery, Headers headers, ByteString body) {
    return versionedPath(requested, pathAndQuery)
        .thenCompose(path -> client.send(method, path, headers, body))
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(unreachableError(failure)));
  }

  /** Like {@link #get}, with a streaming response, which the caller must consume or close. */
  public CompletionStage<EngineStream> stream(ApiVersion requested, String pathAndQuery) {
    return versionedPath(requested, pathAndQuery)
        .thenCompose(client::stream)
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(unreachableError(failure)));
  }

  @Override
  public ApiException unreachableError(Throwable cause) {
    if (engineInfoCache.markUnreachable()) {
      LOG.warn("the engine at {} does not answer: {}", client.address(), cause.toString());
    }
    return new ApiException(
        503,
        "Cannot connect to the Docker daemon at "
            + client.address()
            + ". Is the docker daemon running?"
            + hostSuffix());
  }

  /** Names this host, because engines on all nodes may have the same address. */
  private static String hostSuffix() {
    try {
      return " (on " + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip() + ")";
    } catch (IOException _) {
      return "";
    }
  }
}
