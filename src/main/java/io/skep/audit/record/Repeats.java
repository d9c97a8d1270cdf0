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
 * Aggregates the audit records of a client that polls. Its first ten requests in a period get a
 * record each, and the rest share one record with their count. While the client keeps polling,
 * later periods get only the shared record. Not thread-safe.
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

  /** Counts a request, and returns whether it gets a record of its own. */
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

  /** Closes the expired periods, and returns the shared records of their requests. */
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

  /** Whether some counted requests have no record yet. */
  boolean hasFolded() {
    return series.values().stream().anyMatch(each -> each.folded > 0);
  }
}
