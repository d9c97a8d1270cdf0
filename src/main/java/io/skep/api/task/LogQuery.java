package io.skep.api.task;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.Query;
import io.skep.protocol.LogOptions;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The parameters of a log request. */
record LogQuery(
    boolean stdout,
    boolean stderr,
    boolean follow,
    boolean timestamps,
    boolean details,
    @Nullable Instant since,
    long tail) {
  private static final long ALL = -1;
  private static final int NANO_DIGITS = 9;

  /** Throws 500 if neither stdout nor stderr is selected, which Docker checks first. */
  static void requireStdoutOrStderr(ApiRequest request) {
    if (!request.query().flag("stdout") && !request.query().flag("stderr")) {
      throw new ApiException(500, "Bad parameters: you must choose at least one stream");
    }
  }

  static LogQuery of(ApiRequest request) {
    Query query = request.query();
    return new LogQuery(
        query.flag("stdout"),
        query.flag("stderr"),
        query.flag("follow"),
        query.flag("timestamps"),
        query.flag("details"),
        parseSince(query.text("since")),
        parseTail(query.text("tail")));
  }

  private static long parseTail(String text) {
    if (text.isEmpty() || text.equals("all")) {
      return ALL;
    }
    try {
      long lines = Long.parseLong(text);
      if (lines < 0) {
        throw new ApiException(500, "negative tail values not supported");
      }
      return lines;
    } catch (NumberFormatException notANumber) {
      throw new ApiException(500, "tail value must be a positive integer or \"all\"");
    }
  }

  private static @Nullable Instant parseSince(String text) {
    if (text.isEmpty() || text.equals("0")) {
      return null;
    }
    int point = text.indexOf('.');
    String seconds = point < 0 ? text : text.substring(0, point);
    String fraction = point < 0 ? "" : text.substring(point + 1);
    try {
      String nanos = (fraction + "0".repeat(NANO_DIGITS)).substring(0, NANO_DIGITS);
      return Instant.ofEpochSecond(Long.parseLong(seconds), Long.parseLong(nanos));
    } catch (NumberFormatException | java.time.DateTimeException | ArithmeticException malformed) {
      throw new ApiException(
          500,
          "could not parse since timestamp: strconv.ParseInt: parsing \""
              + seconds
              + "\": invalid syntax");
    }
  }

  /** Options for a task that had started before the request. */
  LogOptions options() {
    return new LogOptions(stdout, stderr, follow, since, null, tail, details);
  }

  /** Options for a task that started after the request: its whole log, ignoring the tail. */
  LogOptions optionsFromStart() {
    return new LogOptions(stdout, stderr, follow, since, null, ALL, details);
  }

  /** Options for the rest of a log that was read up to this time. */
  LogOptions optionsAfter(Instant lastRead) {
    Instant next = since != null && since.isAfter(lastRead) ? since : lastRead.plusNanos(1);
    return new LogOptions(stdout, stderr, follow, next, null, ALL, details);
  }
}
