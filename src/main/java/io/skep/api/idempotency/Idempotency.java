package io.skep.api.idempotency;

import io.skep.api.gate.Gate;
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
 * same key, it gets the same response, even after a restart or from another leader.
 *
 * <p>Keys are shared by the whole swarm and expire after a configured time. This must run on the
 * leader. Only requests in progress are held in memory.
 */
public final class Idempotency {
  static final String KEY = "Idempotency-Key";
  private static final int LONGEST_KEY = 255;

  private record UnderWay(String digest, CompletableFuture<ApiResponse> answer) {}

  private final Gate gate;
  private final Duration memory;
  private final ConcurrentMap<String, UnderWay> underWay = new ConcurrentHashMap<>();

  public Idempotency(Gate gate, Duration memory) {
    this.gate = gate;
    this.memory = memory;
  }

  /** Wraps a handler so that it runs once per key. Dry runs are exempt: they change nothing. */
  public Handler once(Handler handler) {
    return request -> {
      Optional<String> key = request.headers().value(KEY);
      return key.isEmpty() || request.isDryRun()
          ? handler.handle(request)
          : once(
              new IdempotentRequest(gate.manager(), checked(key.get()), request, memory), handler);
    };
  }

  private static String checked(String key) {
    if (key.isEmpty() || key.length() > LONGEST_KEY || !key.chars().allMatch(Idempotency::shows)) {
      throw new ApiException(400, KEY + ": expected 1 to " + LONGEST_KEY + " visible characters");
    }
    return key;
  }

  private static boolean shows(int character) {
    return character > ' ' && character < 127;
  }

  private CompletionStage<ApiResponse> once(IdempotentRequest keyed, Handler handler) {
    UnderWay mine = new UnderWay(keyed.digest(), new CompletableFuture<>());
    UnderWay other = underWay.putIfAbsent(keyed.id(), mine);
    if (other != null) {
      return other.digest().equals(keyed.digest())
          ? other.answer().thenApply(IdempotentRequest::replayed)
          : CompletableFuture.failedFuture(IdempotentRequest.mismatch());
    }
    keyed
        .answer(handler)
        .whenComplete(
            (answer, failure) -> {
              underWay.remove(keyed.id(), mine);
              if (failure == null) {
                mine.answer().complete(answer);
              } else {
                mine.answer().completeExceptionally(failure);
              }
            });
    return mine.answer();
  }
}
