package io.skep.api.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.ResponseHead;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Caches the Docker Engine's versions and properties ("facts"). They are refreshed regularly, as
 * the engine may be restarted with other settings or upgraded while Skep runs.
 *
 * <p>A ping is cheap and shows whether the engine's version has changed. The oldest supported API
 * version is only part of {@code /version}, for which an engine starts several processes. So that
 * is requested only once a minute, after the engine was unreachable, and when a ping shows a
 * change.
 */
final class EngineInfoCache {

  private static final long FACTS_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MIN_VERSION_TTL_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** How long a client's ping waits for a slow engine. */
  private static final int REFRESH_TIMEOUT_MILLIS = 250;

  private final EngineClient client;
  private final AtomicReference<CacheEntry> cached;
  private final AtomicBoolean unreachable = new AtomicBoolean();
  private final AtomicReference<@Nullable CompletableFuture<EngineFacts>> pendingRefresh =
      new AtomicReference<>();

  /** Cached facts, with the {@link System#nanoTime} of the last ping and version request. */
  private record CacheEntry(EngineFacts facts, long pingedAt, long versionCheckedAt) {}

  EngineInfoCache(EngineClient client) {
    this.client = client;
    long now = System.nanoTime();
    this.cached =
        new AtomicReference<>(
            new CacheEntry(
                EngineFacts.UNKNOWN, now - FACTS_TTL_NANOS, now - MIN_VERSION_TTL_NANOS));
  }

  /** The last known facts; never blocks, and refreshes them in the background if they are old. */
  EngineFacts facts() {
    CacheEntry last = cached.get();
    if (isStale(last)) {
      CompletionStage<EngineFacts> _ = refresh();
    }
    return last.facts();
  }

  /** Current facts, or the last known ones if the engine does not respond in time; never fails. */
  CompletionStage<EngineFacts> freshFacts() {
    CacheEntry last = cached.get();
    return isStale(last)
        ? refresh()
            .copy()
            .completeOnTimeout(last.facts(), REFRESH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .exceptionally(failure -> last.facts())
        : CompletableFuture.completedStage(last.facts());
  }

  private static boolean isStale(CacheEntry last) {
    return System.nanoTime() - last.pingedAt() >= FACTS_TTL_NANOS;
  }

  /** Refreshes the facts if a response's headers show another engine version. */
  void checkResponse(ResponseHead response) {
    if (!cached.get().facts().matches(response)) {
      invalidate();
      CompletionStage<EngineFacts> _ = refresh();
    }
  }

  /** Also invalidates the cached facts. Returns whether the engine was reachable before. */
  boolean markUnreachable() {
    invalidate();
    return !unreachable.getAndSet(true);
  }

  private void invalidate() {
    long now = System.nanoTime();
    cached.updateAndGet(
        last -> new CacheEntry(last.facts(), now - FACTS_TTL_NANOS, now - MIN_VERSION_TTL_NANOS));
  }

  /** Requests the facts, or joins a request in progress; fails if the engine does not respond. */
  CompletableFuture<EngineFacts> refresh() {
    CompletableFuture<EngineFacts> result = new CompletableFuture<>();
    CompletableFuture<EngineFacts> inProgress = pendingRefresh.compareAndExchange(null, result);
    if (inProgress != null) {
      return inProgress;
    }
    client
        .send("HEAD", "/_ping", Headers.NONE, ByteString.emptyByteString())
        .thenCompose(ping -> completeAndCache(EngineFacts.of(ping.head())))
        .whenComplete(
            (facts, failure) -> {
              pendingRefresh.set(null);
              if (failure == null) {
                unreachable.set(false);
                result.complete(facts);
              } else {
                invalidate();
                result.completeExceptionally(failure);
              }
            });
    return result;
  }

  /** Adds the oldest API version to the facts from a ping, and caches the result. */
  private CompletionStage<EngineFacts> completeAndCache(EngineFacts ping) {
    CacheEntry last = cached.get();
    long now = System.nanoTime();
    EngineFacts withCachedMinimum = ping.withOldestVersion(last.facts().oldestVersion());
    if (withCachedMinimum.equals(last.facts())
        && now - last.versionCheckedAt() < MIN_VERSION_TTL_NANOS) {
      cached.set(new CacheEntry(withCachedMinimum, now, last.versionCheckedAt()));
      return CompletableFuture.completedStage(withCachedMinimum);
    }
    return client
        .get("/version")
        .thenApply(
            response -> {
              EngineFacts facts = ping.withOldestVersion(parseMinVersion(response.body()));
              cached.set(new CacheEntry(facts, System.nanoTime(), now));
              return facts;
            });
  }

  private static ApiVersion parseMinVersion(ByteString version) {
    try {
      JsonNode json = Json.tree(version);
      return ApiVersion.parse(json.path("MinAPIVersion").asText()).orElse(ApiVersion.MINIMUM);
    } catch (IOException malformed) {
      return ApiVersion.MINIMUM;
    }
  }
}
