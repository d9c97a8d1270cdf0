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
 * Caches the engine's versions and properties. They are refreshed regularly, as the engine may be
 * restarted with other settings or upgraded while Skep runs.
 *
 * <p>A ping is cheap and shows whether the engine's version has changed. The oldest supported API
 * version is only part of {@code /version}, for which an engine starts several processes. So that
 * is requested only once a minute, after the engine was unreachable, and when a ping shows a
 * change.
 */
final class EngineInfoCache {

  private static final long FACTS_LAST = TimeUnit.SECONDS.toNanos(1);
  private static final long RANGE_LASTS = TimeUnit.MINUTES.toNanos(1);

  /** How long a client's ping waits for a slow engine. */
  private static final int PATIENCE = 250;

  private final EngineClient client;
  private final AtomicReference<Known> known;
  private final AtomicBoolean away = new AtomicBoolean();
  private final AtomicReference<@Nullable CompletableFuture<EngineFacts>> question =
      new AtomicReference<>();

  /** Cached facts, with the {@link System#nanoTime} of the last ping and version request. */
  private record Known(EngineFacts facts, long at, long rangeAt) {}

  EngineInfoCache(EngineClient client) {
    this.client = client;
    long now = System.nanoTime();
    this.known =
        new AtomicReference<>(new Known(EngineFacts.UNKNOWN, now - FACTS_LAST, now - RANGE_LASTS));
  }

  /** The last known facts; never blocks, and refreshes them in the background if they are old. */
  EngineFacts facts() {
    Known last = known.get();
    if (isOld(last)) {
      CompletionStage<EngineFacts> _ = ask();
    }
    return last.facts();
  }

  /** Current facts, or the last known ones if the engine does not respond in time; never fails. */
  CompletionStage<EngineFacts> fresh() {
    Known last = known.get();
    return isOld(last)
        ? ask()
            .copy()
            .completeOnTimeout(last.facts(), PATIENCE, TimeUnit.MILLISECONDS)
            .exceptionally(down -> last.facts())
        : CompletableFuture.completedStage(last.facts());
  }

  private static boolean isOld(Known last) {
    return System.nanoTime() - last.at() >= FACTS_LAST;
  }

  /** Refreshes the facts if a response shows that the engine has changed. */
  void heard(ResponseHead answer) {
    if (!known.get().facts().isOf(answer)) {
      forget();
      CompletionStage<EngineFacts> _ = ask();
    }
  }

  /** Also invalidates the cached facts. Returns whether the engine was reachable before. */
  boolean lost() {
    forget();
    return !away.getAndSet(true);
  }

  private void forget() {
    long now = System.nanoTime();
    known.updateAndGet(last -> new Known(last.facts(), now - FACTS_LAST, now - RANGE_LASTS));
  }

  /** Requests the facts, or joins a request in progress; fails if the engine does not respond. */
  CompletableFuture<EngineFacts> ask() {
    CompletableFuture<EngineFacts> mine = new CompletableFuture<>();
    CompletableFuture<EngineFacts> other = question.compareAndExchange(null, mine);
    if (other != null) {
      return other;
    }
    client
        .send("HEAD", "/_ping", Headers.NONE, ByteString.emptyByteString())
        .thenCompose(ping -> range(EngineFacts.of(ping.head())))
        .whenComplete(
            (facts, down) -> {
              question.set(null);
              if (down == null) {
                away.set(false);
                mine.complete(facts);
              } else {
                forget();
                mine.completeExceptionally(down);
              }
            });
    return mine;
  }

  /** Adds the oldest API version to the facts from a ping, and caches the result. */
  private CompletionStage<EngineFacts> range(EngineFacts ping) {
    Known last = known.get();
    long now = System.nanoTime();
    EngineFacts same = ping.withOldest(last.facts().oldestVersion());
    if (same.equals(last.facts()) && now - last.rangeAt() < RANGE_LASTS) {
      known.set(new Known(same, now, last.rangeAt()));
      return CompletableFuture.completedStage(same);
    }
    return client
        .get("/version")
        .thenApply(
            answer -> {
              EngineFacts facts = ping.withOldest(oldest(answer.body()));
              known.set(new Known(facts, System.nanoTime(), now));
              return facts;
            });
  }

  private static ApiVersion oldest(ByteString version) {
    try {
      JsonNode said = Json.tree(version);
      return ApiVersion.parse(said.path("MinAPIVersion").asText()).orElse(ApiVersion.MINIMUM);
    } catch (IOException malformed) {
      return ApiVersion.MINIMUM;
    }
  }
}
