package io.skep.audit.record;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Folds the requests of a client that polls. Its first ten in a period are recorded one by one, and
 * the rest as one record with their number. As long as it goes on, it gets only that record. Not
 * thread-safe.
 */
final class Repeats {
  static final Duration PERIOD = Duration.ofMinutes(10);
  static final int SINGLY = 10;

  private static final class Series {
    final Instant ends;
    int singly;
    long folded;
    @Nullable RequestRecord last;

    Series(Instant begins, int singly) {
      this.ends = begins.plus(PERIOD);
      this.singly = singly;
    }
  }

  private final Map<String, Series> series = new LinkedHashMap<>();

  /** Counts a request; returns whether it gets a record of its own. */
  boolean admits(String key, RequestRecord record, Instant now) {
    Series its = series.computeIfAbsent(key, first -> new Series(now, SINGLY));
    if (its.singly > 0) {
      its.singly--;
      return true;
    }
    its.folded++;
    its.last = record;
    return false;
  }

  /** Ends the periods that are over, and returns the records of what was folded in them. */
  List<RequestRecord> due(Instant now) {
    List<RequestRecord> due = new ArrayList<>();
    for (String key : List.copyOf(series.keySet())) {
      Series its = Objects.requireNonNull(series.get(key));
      if (!now.isBefore(its.ends)) {
        series.remove(key);
        if (its.last != null) {
          due.add(its.last.times(its.folded));
        }
        if (its.folded >= SINGLY) {
          series.put(key, new Series(now, 0));
        }
      }
    }
    return due;
  }

  /** Whether there are requests that no record stands for yet. */
  boolean hasFolded() {
    return series.values().stream().anyMatch(each -> each.folded > 0);
  }
}
