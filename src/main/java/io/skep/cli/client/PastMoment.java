package io.skep.cli.client;

import io.skep.model.input.MomentText;
import io.skep.model.input.When;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts a moment that a user has typed to what the API takes: an index or an exact time. Only
 * the command knows the user's time zone. All methods throw {@link CommandFailed} for a text that
 * names no moment.
 */
public final class PastMoment {
  /** The variable that tells commands of Skep the moment. */
  public static final String VARIABLE = "SKEP_AS_OF";

  /** As {@link io.skep.api.http.AsOf#HEADER}; commands start faster without the API's classes. */
  public static final String HEADER = "X-Skep-As-Of";

  /** The forms, for the help of an option. */
  public static final String FORMS =
      "a time ('2026-01-31 10:00:00', 'yesterday 14:00'), a duration ago (10m, '2 hours ago') or"
          + " an event's index";

  private PastMoment() {}

  /** Returns the moment at which the swarm has all events that were printed with this time. */
  public static String of(String text, Clock clock) {
    return state(read(text, clock), time -> time.reached(clock.instant()));
  }

  /** Returns the moment at which the swarm has none of them yet, to compare it with a later one. */
  public static String from(String text, Clock clock) {
    return state(read(text, clock), When.Time::before);
  }

  /** Returns the parameter {@code since} for the events from this moment on. */
  public static String since(String text, Clock clock) {
    return bound(read(text, clock), When.Time::first);
  }

  /** Returns the parameter {@code until} for the events up to this moment. */
  public static String until(String text, Clock clock) {
    return bound(required(text, reader(clock).parseEnd(text)), When.Time::last);
  }

  /** Reads a moment. */
  public static When read(String text, Clock clock) {
    return required(text, reader(clock).parse(text));
  }

  private static MomentText reader(Clock clock) {
    return new MomentText(clock.instant(), clock.getZone());
  }

  private static When required(String text, Optional<When> read) {
    return read.orElseThrow(
        () -> new CommandFailed("time: " + text + " (expected: " + MomentText.EXPECTED + ")"));
  }

  private static String state(When when, Function<When.Time, Instant> chosen) {
    return switch (when) {
      case When.Event(long index) -> Long.toString(index);
      case When.Time time -> chosen.apply(time).toString();
    };
  }

  /** An older manager refuses this form of an index; it would take a bare number for seconds. */
  private static String bound(When when, Function<When.Time, Instant> chosen) {
    return (when instanceof When.Event ? "event:" : "") + state(when, chosen);
  }
}
