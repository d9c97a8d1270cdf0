package io.skep.automation;

import io.skep.model.spec.container.ImageName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the registry lookups of image digests: one for all services with the same tag and
 * credentials, with backoff after errors. A lookup is a HEAD request, and falls back to Docker
 * Engine only if that cannot yield the digest. Times are on the caller's monotonic clock.
 */
final class DigestLookups {
  /** The minimum interval for Docker Hub (empty registry name), which rate-limits all requests. */
  private static final Duration HUB_INTERVAL = Duration.ofMinutes(1);

  /** The minimum time between two manifest fetches by the engine for one tag. */
  private static final Duration ENGINE_INTERVAL = Duration.ofHours(1);

  /** The delay after a failed fetch by the engine, as when the registry is down. */
  private static final Duration ENGINE_RETRY_DELAY = Duration.ofMinutes(10);

  private static final Duration MAX_BACKOFF = Duration.ofHours(1);
  private static final int MAX_DOUBLINGS = 5;
  private static final Duration MAX_RETRY_AFTER = Duration.ofHours(6);

  /** The limit on concurrent requests per registry and credentials. */
  private static final int MAX_CONCURRENT = 4;

  private static final String ENGINE_WARNING =
      "; the engine fetches the manifest instead, at most once an hour, as that can count as a pull";

  /** Services with equal keys share one lookup. */
  record Key(String image, String credentials) {
    /** Returns the registry and the credentials, which is the unit that a registry throttles. */
    Key throttleKey() {
      return new Key(ImageName.registry(image), credentials);
    }

    @Override
    public String toString() {
      return image;
    }
  }

  /**
   * The latest outcome of a lookup, with its request's sequence number. After a failure, the digest
   * is null and {@code problem} is the reason. Otherwise {@code problem} is null, or warns that the
   * engine had to fetch the manifest.
   */
  record Result(
      Key key,
      long number,
      Duration requestedAt,
      @Nullable String digest,
      @Nullable String problem) {}

  private static final class Lookup {
    final Key key;
    final Key throttleKey;
    @Nullable DigestRequest request;
    @Nullable Result result;
    long number;
    Duration requestedAt = Duration.ZERO;
    Duration interval = Duration.ZERO;
    Duration notBefore = Duration.ZERO;
    Duration engineNotBefore = Duration.ZERO;
    int failures;
    String headFailure = "";
    String engineProblem = "";

    Lookup(Key key) {
      this.key = key;
      this.throttleKey = key.throttleKey();
    }

    void complete(@Nullable String digest, @Nullable String problem) {
      request = null;
      result = new Result(key, number, requestedAt, digest, problem);
    }
  }

  private final Map<Key, Lookup> lookups = new LinkedHashMap<>();
  private final Map<Key, Duration> throttledUntil = new HashMap<>();
  private long requestCount;

  /** Returns the minimum time between two checks of a tag, whatever a service has configured. */
  static Duration minInterval(String image) {
    return ImageName.registry(image).isEmpty() ? HUB_INTERVAL : ControlLoop.TICK;
  }

  long lastRequestNumber() {
    return requestCount;
  }

  Optional<Result> result(Key key) {
    return Optional.ofNullable(lookups.get(key)).map(lookup -> lookup.result);
  }

  /** Drops the lookups that no service uses any more, and cancels requests that have timed out. */
  List<LoopStep<DigestRequest>> expire(Set<Key> used, Duration time) {
    List<LoopStep<DigestRequest>> steps = new ArrayList<>();
    lookups.forEach(
        (key, lookup) -> {
          DigestRequest request = lookup.request;
          boolean timedOut =
              time.compareTo(lookup.requestedAt.plus(ControlLoop.REQUEST_TIMEOUT)) >= 0;
          if (request != null && (timedOut || !used.contains(key))) {
            steps.add(new LoopStep.Cancel<>(request));
            fail(
                lookup, "no answer within " + ControlLoop.REQUEST_TIMEOUT.toSeconds() + " s", time);
          }
        });
    lookups.keySet().retainAll(used);
    throttledUntil.values().removeIf(until -> until.compareTo(time) <= 0);
    return steps;
  }

  /**
   * Starts the requests that backoff and throttling allow, least recently requested first. Each due
   * lookup comes with the shortest check interval of the services that wait for it.
   */
  List<LoopStep<DigestRequest>> startRequests(Map<Key, Duration> dueIntervals, Duration time) {
    dueIntervals.keySet().forEach(key -> lookups.computeIfAbsent(key, Lookup::new));
    Map<Key, Integer> inFlight = new HashMap<>();
    List<Lookup> due = new ArrayList<>();
    for (Lookup lookup : lookups.values()) {
      if (lookup.request != null) {
        inFlight.merge(lookup.throttleKey, 1, Integer::sum);
      } else if (dueIntervals.containsKey(lookup.key) && time.compareTo(lookup.notBefore) >= 0) {
        due.add(lookup);
      }
    }
    due.sort(Comparator.comparingLong(lookup -> lookup.number));
    List<LoopStep<DigestRequest>> steps = new ArrayList<>();
    for (Lookup lookup : due) {
      if (!throttledUntil.containsKey(lookup.throttleKey)
          && inFlight.merge(lookup.throttleKey, 1, Integer::sum) <= MAX_CONCURRENT) {
        lookup.interval = dueIntervals.getOrDefault(lookup.key, Duration.ZERO);
        steps.add(startRequest(lookup, false, time));
      }
    }
    return steps;
  }

  private LoopStep<DigestRequest> startRequest(Lookup lookup, boolean viaEngine, Duration time) {
    Key key = lookup.key;
    lookup.number = ++requestCount;
    lookup.requestedAt = time;
    lookup.notBefore = time.plus(minInterval(key.image()));
    if (viaEngine) {
      lookup.engineNotBefore = time.plus(ENGINE_RETRY_DELAY);
    }
    lookup.request = new DigestRequest(lookup.number, key.image(), key.credentials(), viaEngine);
    return new LoopStep.Request<>(lookup.request);
  }

  /** Handles a response, and returns the fallback request to the engine if one is needed. */
  List<LoopStep<DigestRequest>> onResponse(
      DigestRequest request, DigestResponse response, Duration time) {
    Lookup lookup = lookups.get(new Key(request.image(), request.credentials()));
    if (lookup == null || !request.equals(lookup.request)) {
      return List.of();
    }
    switch (response) {
      case DigestResponse.Found(String digest) when request.viaEngine() -> {
        lookup.failures = 0;
        lookup.engineNotBefore = time.plus(ENGINE_INTERVAL);
        lookup.engineProblem = lookup.headFailure + ENGINE_WARNING;
        lookup.complete(digest, lookup.engineProblem);
      }
      case DigestResponse.Found(String digest) -> {
        lookup.failures = 0;
        lookup.complete(digest, null);
      }
      case DigestResponse.Failed(String reason) -> fail(lookup, reason, time);
      case DigestResponse.Refused(String reason) -> fail(lookup, reason, time);
      case DigestResponse.Throttled(String reason, Duration retryAfter) -> {
        fail(lookup, reason, time);
        Duration wait =
            retryAfter.isPositive() ? Durations.min(retryAfter, MAX_RETRY_AFTER) : backOff(lookup);
        // Add a control loop tick, because part of the current one has already passed.
        Duration until = time.plus(wait).plus(ControlLoop.TICK);
        throttledUntil.merge(lookup.throttleKey, until, Durations::max);
      }
      case DigestResponse.NeedsEngine(String reason) when request.viaEngine() ->
          fail(lookup, reason, time);
      case DigestResponse.NeedsEngine(String reason) -> {
        lookup.headFailure = reason;
        if (time.compareTo(lookup.engineNotBefore) >= 0) {
          return List.of(startRequest(lookup, true, time));
        }
        fail(lookup, lookup.engineProblem, time);
      }
    }
    return List.of();
  }

  private static void fail(Lookup lookup, String reason, Duration time) {
    boolean viaEngine = lookup.request != null && lookup.request.viaEngine();
    if (viaEngine) {
      lookup.engineProblem = lookup.headFailure + "; the engine fails too: " + reason;
    }
    lookup.complete(null, viaEngine ? lookup.engineProblem : reason);
    lookup.failures = Math.min(lookup.failures + 1, MAX_DOUBLINGS);
    lookup.notBefore = Durations.max(lookup.notBefore, time.plus(backOff(lookup)));
  }

  private static Duration backOff(Lookup lookup) {
    return Durations.min(lookup.interval.multipliedBy(1L << lookup.failures), MAX_BACKOFF);
  }
}
