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
final class RepeatAggregator {
  static final Duration PERIOD = Duration.ofMinutes(10);
  static final int MAX_SINGLE_RECORDS = 10;

  private static final class Series {
    final Instant periodEnd;
    int singleRecordsLeft;
    long aggregated;
    @Nullable RequestRecord last;

    Series(Instant periodStart, int singleRecordsLeft) {
      this.periodEnd = periodStart.plus(PERIOD);
      this.singleRecordsLeft = singleRecordsLeft;
    }
  }

  private final Map<String, Series> series = new LinkedHashMap<>();

  /** Counts a request, and returns whether it gets a record of its own. */
  boolean admit(String key, RequestRecord record, Instant now) {
    Series current = series.computeIfAbsent(key, first -> new Series(now, MAX_SINGLE_RECORDS));
    if (current.singleRecordsLeft > 0) {
      current.singleRecordsLeft--;
      return true;
    }
    current.aggregated++;
    current.last = record;
    return false;
  }

  /** Closes the expired periods, and returns the shared records of their requests. */
  List<RequestRecord> closeExpired(Instant now) {
    List<RequestRecord> records = new ArrayList<>();
    for (String key : List.copyOf(series.keySet())) {
      Series current = Objects.requireNonNull(series.get(key));
      if (!now.isBefore(current.periodEnd)) {
        series.remove(key);
        if (current.last != null) {
          records.add(current.last.withCount(current.aggregated));
        }
        if (current.aggregated >= MAX_SINGLE_RECORDS) {
          series.put(key, new Series(now, 0));
        }
      }
    }
    return records;
  }

  boolean hasUnrecorded() {
    return series.values().stream().anyMatch(each -> each.aggregated > 0);
  }
}
