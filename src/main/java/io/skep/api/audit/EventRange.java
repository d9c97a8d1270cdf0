package io.skep.api.audit;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.AsOf;
import io.skep.audit.history.EventTimes;
import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import io.skep.state.LoggedEvent;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The events from {@code since} to {@code until}, inclusive. Each is a log index or a time. */
record EventRange(Optional<When> since, Optional<When> until) implements Predicate<LoggedEvent> {
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  /**
   * Parses the parameters; throws a 400 if one is neither a time nor an event index, or if {@code
   * since} is beyond the log and {@code follow} is not set.
   */
  static EventRange of(ApiRequest request, long lastIndex) {
    MomentParser parser = new MomentParser(request.receivedAt(), ZoneOffset.UTC);
    Optional<When> since = parseParameter(request, "since", parser::parse);
    if (since.orElse(null) instanceof When.Event(long index)
        && index > lastIndex + 1
        && !request.query().flag("follow")) {
      throw new ApiException(
          400,
          "since: event %d does not exist yet (expected: at most %d)".formatted(index, lastIndex));
    }
    return new EventRange(since, parseParameter(request, "until", parser::parseEnd));
  }

  private static Optional<When> parseParameter(
      ApiRequest request, String parameter, Function<String, Optional<When>> parser) {
    return request
        .query()
        .value(parameter)
        .map(text -> parser.apply(text).orElseThrow(() -> AsOf.parseError(parameter, text)));
  }

  @Override
  public boolean test(LoggedEvent event) {
    Instant time = event.recorded().meta().time();
    boolean isEarly =
        switch (since.orElse(null)) {
          case null -> false;
          case When.Event(long index) -> event.index() < index;
          case When.Time bound -> time.isBefore(bound.first()); // a time may span a whole day
        };
    boolean isLate =
        switch (until.orElse(null)) {
          case null -> false;
          case When.Event(long index) -> event.index() > index;
          case When.Time bound -> time.isAfter(bound.last());
        };
    return !isEarly && !isLate;
  }

  /**
   * Returns the index after which to start reading; reads from disk. If {@code since} is a time,
   * starts somewhat earlier to allow for clock skew.
   */
  long startIndex(AuditSource source) {
    long lastIndex = source.lastIndex().getAsLong();
    return switch (since.orElse(null)) {
      case null -> 0;
      case When.Event(long index) -> Math.clamp(index - 1, 0, lastIndex);
      case When.Time time ->
          EventTimes.lastIndexAt(
              after -> source.history().eventsAfter(after, 1),
              lastIndex,
              time.first().minus(MAX_CLOCK_SKEW));
    };
  }
}
