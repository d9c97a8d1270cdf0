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
final class Lookups {
  /** The minimum interval for Docker Hub, which rate-limits all requests, not only pulls. */
  private static final Duration HUB_INTERVAL = Duration.ofMinutes(1);

  /** The minimum time between two manifest fetches by the engine for one tag. */
  private static final Duration ENGINE_INTERVAL = Duration.ofHours(1);

  /** The delay after a failed fetch by the engine, as when the registry is down. */
  private static final Duration ENGINE_RETRY = Duration.ofMinutes(10);

  private static final Duration LONGEST_BACK_OFF = Duration.ofHours(1);
  private static final int MOST_DOUBLINGS = 5;
  private static final Duration LONGEST_RETRY_AFTER = Duration.ofHours(6);

  /** The limit on concurrent requests per registry and credentials. */
  private static final int AT_ONCE = 4;

  private static final String COST =
      "; the engine fetches the manifest instead, at most once an hour, as that can count as a pull";

  /** Services with equal keys share one lookup. */
  record Key(String image, String credentials) {
    /** Returns the registry and the credentials, which is the unit that a registry throttles. */
    Key account() {
      return new Key(ImageName.registry(image), credentials);
    }

    @Override
    public String toString() {
      return image;
    }
  }

  /**
   * The latest outcome of a lookup.
   *
   * @param number the sequence number of the request
   * @param digest null if the lookup failed
   * @param trouble why the lookup failed, or a warning that it needed the engine; otherwise null
   */
  record Result(
      Key key, long number, Duration askedAt, @Nullable String digest, @Nullable String trouble) {}

  private static final class Lookup {
    final Key key;
    final Key account;
    @Nullable DigestQuestion question;
    @Nullable Result result;
    long number;
    Duration askedAt = Duration.ZERO;
    Duration interval = Duration.ZERO;
    Duration notBefore = Duration.ZERO;
    Duration engineNotBefore = Duration.ZERO;
    int failures;
    String withoutHead = "";
    String engineTrouble = "";

    Lookup(Key key) {
      this.key = key;
      this.account = key.account();
    }

    void conclude(@Nullable String digest, @Nullable String trouble) {
      question = null;
      result = new Result(key, number, askedAt, digest, trouble);
    }
  }

  private final Map<Key, Lookup> lookups = new LinkedHashMap<>();
  private final Map<Key, Duration> throttledUntil = new HashMap<>();
  private long questions;

  /** Returns the minimum time between two checks of a tag, whatever a service's label says. */
  static Duration leastInterval(String image) {
    return ImageName.registry(image).isEmpty() ? HUB_INTERVAL : ControlLoop.TICK;
  }

  long asked() {
    return questions;
  }

  Optional<Result> result(Key key) {
    return Optional.ofNullable(lookups.get(key)).map(lookup -> lookup.result);
  }

  /** Drops the lookups that no service uses any more, and cancels requests that have timed out. */
  List<Step<DigestQuestion>> tidy(Set<Key> used, Duration time) {
    List<Step<DigestQuestion>> steps = new ArrayList<>();
    lookups.forEach(
        (key, lookup) -> {
          DigestQuestion question = lookup.question;
          boolean late = time.compareTo(lookup.askedAt.plus(ControlLoop.PATIENCE)) >= 0;
          if (question != null && (late || !used.contains(key))) {
            steps.add(new Step.Cancel<>(question));
            fail(lookup, "no answer within " + ControlLoop.PATIENCE.toSeconds() + " s", time);
          }
        });
    lookups.keySet().retainAll(used);
    throttledUntil.values().removeIf(until -> until.compareTo(time) <= 0);
    return steps;
  }

  /**
   * Starts the requests that backoff and throttling allow, least recently requested first.
   *
   * @param wanted the due lookups, each with the shortest interval of the services that wait for it
   */
  List<Step<DigestQuestion>> ask(Map<Key, Duration> wanted, Duration time) {
    wanted.keySet().forEach(key -> lookups.computeIfAbsent(key, Lookup::new));
    Map<Key, Integer> underWay = new HashMap<>();
    List<Lookup> due = new ArrayList<>();
    for (Lookup lookup : lookups.values()) {
      if (lookup.question != null) {
        underWay.merge(lookup.account, 1, Integer::sum);
      } else if (wanted.containsKey(lookup.key) && time.compareTo(lookup.notBefore) >= 0) {
        due.add(lookup);
      }
    }
    due.sort(Comparator.comparingLong(lookup -> lookup.number));
    List<Step<DigestQuestion>> steps = new ArrayList<>();
    for (Lookup lookup : due) {
      if (!throttledUntil.containsKey(lookup.account)
          && underWay.merge(lookup.account, 1, Integer::sum) <= AT_ONCE) {
        lookup.interval = wanted.getOrDefault(lookup.key, Duration.ZERO);
        steps.add(ask(lookup, false, time));
      }
    }
    return steps;
  }

  private Step<DigestQuestion> ask(Lookup lookup, boolean viaEngine, Duration time) {
    Key key = lookup.key;
    lookup.number = ++questions;
    lookup.askedAt = time;
    lookup.notBefore = time.plus(leastInterval(key.image()));
    if (viaEngine) {
      lookup.engineNotBefore = time.plus(ENGINE_RETRY);
    }
    lookup.question = new DigestQuestion(lookup.number, key.image(), key.credentials(), viaEngine);
    return new Step.Ask<>(lookup.question);
  }

  /** Handles a response, and returns the fallback request to the engine if one is needed. */
  List<Step<DigestQuestion>> answer(DigestQuestion question, DigestAnswer answer, Duration time) {
    Lookup lookup = lookups.get(new Key(question.image(), question.credentials()));
    if (lookup == null || !question.equals(lookup.question)) {
      return List.of();
    }
    switch (answer) {
      case DigestAnswer.Found(String digest) when question.viaEngine() -> {
        lookup.failures = 0;
        lookup.engineNotBefore = time.plus(ENGINE_INTERVAL);
        lookup.engineTrouble = lookup.withoutHead + COST;
        lookup.conclude(digest, lookup.engineTrouble);
      }
      case DigestAnswer.Found(String digest) -> {
        lookup.failures = 0;
        lookup.conclude(digest, null);
      }
      case DigestAnswer.Failed(String reason) -> fail(lookup, reason, time);
      case DigestAnswer.Refused(String reason) -> fail(lookup, reason, time);
      case DigestAnswer.Throttled(String reason, Duration retryAfter) -> {
        fail(lookup, reason, time);
        Duration wait =
            retryAfter.isPositive()
                ? Durations.min(retryAfter, LONGEST_RETRY_AFTER)
                : backOff(lookup);
        // Add a tick, because part of the current one has already passed.
        Duration until = time.plus(wait).plus(ControlLoop.TICK);
        throttledUntil.merge(lookup.account, until, Durations::max);
      }
      case DigestAnswer.NeedsEngine(String reason) when question.viaEngine() ->
          fail(lookup, reason, time);
      case DigestAnswer.NeedsEngine(String reason) -> {
        lookup.withoutHead = reason;
        if (time.compareTo(lookup.engineNotBefore) >= 0) {
          return List.of(ask(lookup, true, time));
        }
        fail(lookup, lookup.engineTrouble, time);
      }
    }
    return List.of();
  }

  private static void fail(Lookup lookup, String reason, Duration time) {
    boolean viaEngine = lookup.question != null && lookup.question.viaEngine();
    if (viaEngine) {
      lookup.engineTrouble = lookup.withoutHead + "; the engine fails too: " + reason;
    }
    lookup.conclude(null, viaEngine ? lookup.engineTrouble : reason);
    lookup.failures = Math.min(lookup.failures + 1, MOST_DOUBLINGS);
    lookup.notBefore = Durations.max(lookup.notBefore, time.plus(backOff(lookup)));
  }

  private static Duration backOff(Lookup lookup) {
    return Durations.min(lookup.interval.multipliedBy(1L << lookup.failures), LONGEST_BACK_OFF);
  }
}
