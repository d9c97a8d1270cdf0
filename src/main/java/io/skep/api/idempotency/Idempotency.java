package io.skep.api.idempotency;

import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * Executes a request with an {@code Idempotency-Key} only once: if a client repeats it with the
 * same key, it gets the same response, even after a restart or from another leader. Keys are shared
 * by the whole swarm and expire after a configured time. This must run on the leader. Only requests
 * in progress are held in memory.
 */
public final class Idempotency {
  static final String KEY_HEADER = "Idempotency-Key";
  private static final int MAX_KEY_LENGTH = 255;

  private record InFlight(String digest, CompletableFuture<ApiResponse> response) {}

  private final ManagerGate gate;
  private final Duration keyRetention;
  private final ConcurrentMap<String, InFlight> inFlight = new ConcurrentHashMap<>();

  public Idempotency(ManagerGate gate, Duration keyRetention) {
    this.gate = gate;
    this.keyRetention = keyRetention;
  }

  /** Wraps a handler so that it runs once per key. Dry runs are exempt: they change nothing. */
  public Handler oncePerKey(Handler handler) {
    return request -> {
      Optional<String> key = request.headers().value(KEY_HEADER);
      return key.isEmpty() || request.isDryRun()
          ? handler.handle(request)
          : once(
              new IdempotentRequest(
                  gate.activeSwarm(), validateKey(key.get()), request, keyRetention),
              handler);
    };
  }

  private static String validateKey(String key) {
    if (key.isEmpty()
        || key.length() > MAX_KEY_LENGTH
        || !key.chars().allMatch(Idempotency::isVisibleAscii)) {
      throw new ApiException(
          400, KEY_HEADER + ": expected 1 to " + MAX_KEY_LENGTH + " visible characters");
    }
    return key;
  }

  private static boolean isVisibleAscii(int character) {
    return character > ' ' && character < 127;
  }

  private CompletionStage<ApiResponse> once(IdempotentRequest keyed, Handler handler) {
    InFlight entry = new InFlight(keyed.digest(), new CompletableFuture<>());
    InFlight existing = inFlight.putIfAbsent(keyed.id(), entry);
    if (existing != null) {
      return existing.digest().equals(keyed.digest())
          ? existing.response().thenApply(IdempotentRequest::markReplayed)
          : CompletableFuture.failedFuture(IdempotentRequest.mismatchError());
    }
    keyed
        .execute(handler)
        .whenComplete(
            (response, failure) -> {
              inFlight.remove(keyed.id(), entry);
              if (failure == null) {
                entry.response().complete(response);
              } else {
                entry.response().completeExceptionally(failure);
              }
            });
    return entry.response();
  }
}
