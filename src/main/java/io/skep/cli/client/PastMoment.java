package io.skep.cli.client;

import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts a point in time that a user typed to what the API takes: an event index or an exact
 * time. A typed time stands for a range, such as a whole second. Only the CLI knows the user's time
 * zone. All methods throw {@link CommandFailed} for text that they cannot parse.
 */
public final class PastMoment {
  /** The environment variable that makes skep commands read a past state. */
  public static final String AS_OF_ENV = "SKEP_AS_OF";

  /** Repeats {@link io.skep.api.http.AsOf#HEADER}, so that commands need not load API classes. */
  public static final String HEADER = "X-Skep-As-Of";

  public static final String FORMATS_HELP =
      "a time ('2026-01-31 10:00:00', 'yesterday 14:00'), a duration ago (10m, '2 hours ago') or"
          + " an event's index";

  private PastMoment() {}

  /** Returns the point after all events that are displayed with this (rounded) time. */
  public static String endOf(String text, Clock clock) {
    return format(parse(text, clock), time -> time.endOrNow(clock.instant()));
  }

  /** Returns the point before all events that are displayed with this time, to start a diff. */
  public static String startOf(String text, Clock clock) {
    return format(parse(text, clock), When.Time::beforeStart);
  }

  /** Returns the parameter {@code since} for the events from this moment on. */
  public static String since(String text, Clock clock) {
    return formatBound(parse(text, clock), When.Time::first);
  }

  /** Returns the parameter {@code until} for the events up to this moment. */
  public static String until(String text, Clock clock) {
    return formatBound(requireParsed(text, parser(clock).parseEnd(text)), When.Time::last);
  }

  public static When parse(String text, Clock clock) {
    return requireParsed(text, parser(clock).parse(text));
  }

  private static MomentParser parser(Clock clock) {
    return new MomentParser(clock.instant(), clock.getZone());
  }

  private static When requireParsed(String text, Optional<When> parsed) {
    return parsed.orElseThrow(
        () -> new CommandFailed("time: " + text + " (expected: " + MomentParser.EXPECTED + ")"));
  }

  private static String format(When when, Function<When.Time, Instant> toInstant) {
    return switch (when) {
      case When.Event(long index) -> Long.toString(index);
      case When.Time time -> toInstant.apply(time).toString();
    };
  }

  /**
   * Formats a {@code since} or {@code until} value. An index gets the prefix "event:", which an
   * older manager rejects, whereas it would misread a bare number as seconds.
   */
  private static String formatBound(When when, Function<When.Time, Instant> toInstant) {
    return (when instanceof When.Event ? "event:" : "") + format(when, toInstant);
  }
}
