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
 * Decides when registries are asked: once for all services with the same tag and credentials, less
 * often after errors, and through the engine only if need be. Points in time are sums of ticks.
 */
final class Lookups {
  /** Docker Hub limits all requests of an address, be they pulls or not. */
  private static final Duration HUB_INTERVAL = Duration.ofMinutes(1);

  /** The least time between two manifests that the engine fetches for one tag. */
  private static final Duration ENGINE_INTERVAL = Duration.ofHours(1);

  /** The same if the engine has failed too, as it does while the registry is down. */
  private static final Duration ENGINE_RETRY = Duration.ofMinutes(10);

  private static final Duration LONGEST_BACK_OFF = Duration.ofHours(1);
  private static final int MOST_DOUBLINGS = 5;
  private static final Duration LONGEST_RETRY_AFTER = Duration.ofHours(6);

  /** How many questions a registry gets at a time with the same credentials. */
  private static final int AT_ONCE = 4;

  private static final String COST =
      "; the engine fetches the manifest instead, at most once an hour, as that can count as a pull";

  /** What services share a lookup by. */
  record Key(String image, String credentials) {
    /** What a registry throttles. */
    Key account() {
      return new Key(ImageName.registry(image), credentials);
    }

    @Override
    public String toString() {
      return image;
    }
  }

  /**
   * The last word on a tag.
   *
   * @param number that of the question
   * @param digest null if it is unknown
   * @param trouble why the digest is unknown, or what it has cost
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

  /** Returns the least time between two checks of a tag, whatever a label says. */
  static Duration leastInterval(String image) {
    return ImageName.registry(image).isEmpty() ? HUB_INTERVAL : ControlLoop.TICK;
  }

  /** Returns the number of the last question. */
  long asked() {
    return questions;
  }

  Optional<Result> result(Key key) {
    return Optional.ofNullable(lookups.get(key)).map(lookup -> lookup.result);
  }

  /** Ends the lookups that no service shares any more, and the questions that take too long. */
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
   * Asks for those tags that may be asked for, the longest neglected first.
   *
   * @param wanted with the shortest interval of the services that wait for each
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

  /** Takes an answer, and returns the question to the engine if there is to be one. */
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
        // The present tick has partly passed.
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
