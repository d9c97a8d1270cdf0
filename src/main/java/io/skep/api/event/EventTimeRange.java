package io.skep.api.event;

import io.skep.api.http.ApiException;
import io.skep.api.http.Query;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;

/** The time span given by the {@code since} and {@code until} parameters. */
record EventTimeRange(Optional<Instant> since, Optional<Instant> until) {

  /** Parses both parameters. Invalid values get the same 400 error as from Docker Engine. */
  static EventTimeRange of(Query query) {
    EventTimeRange span =
        new EventTimeRange(parseTime(query.text("since")), parseTime(query.text("until")));
    if (span.until.isPresent() && span.until.get().isBefore(span.since.orElse(Instant.MIN))) {
      throw new ApiException(
          400,
          "`since` time (%s) cannot be after `until` time (%s)"
              .formatted(query.text("since"), query.text("until")));
    }
    return span;
  }

  boolean isPast(Instant now) {
    return until.isPresent() && until.get().isBefore(now);
  }

  /** Parses seconds since 1970, with up to nine decimal places. */
  private static Optional<Instant> parseTime(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    int point = text.indexOf('.');
    String seconds = point < 0 ? text : text.substring(0, point);
    String fraction = point < 0 ? "" : text.substring(point + 1);
    try {
      long nanos =
          fraction.isEmpty() ? 0 : Long.parseLong((fraction + "000000000").substring(0, 9));
      return Optional.of(Instant.ofEpochSecond(Long.parseLong(seconds), nanos));
    } catch (NumberFormatException malformed) {
      throw new ApiException(400, "strconv.ParseInt: parsing \"" + text + "\": invalid syntax");
    } catch (DateTimeException | ArithmeticException tooLarge) {
      throw new ApiException(400, "time: " + text + " (expected: seconds since 1970)");
    }
  }
}
