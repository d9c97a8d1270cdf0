package io.skep.api.http;

import io.skep.api.http.message.Headers;
import io.skep.model.input.MomentParser;
import io.skep.model.input.When;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;

/**
 * The moment at which a client wants to see the swarm: after an event, or at a time. Clients name
 * it in the query, {@code ?asOf=}, or in a header, which the {@code docker} command can send with
 * all its requests.
 */
public sealed interface AsOf {
  /** The request header. In the response it holds the index of the last event included. */
  String HEADER = "X-Skep-As-Of";

  /** The query parameter, which takes precedence over the header. */
  String PARAMETER = "asOf";

  /** Right after the event with this index. */
  record Event(long index) implements AsOf {}

  /** After all events up to this time, by the managers' clocks. */
  record Time(Instant time) implements AsOf {}

  /** Returns the request's moment; empty for the current state. Throws 400 if it is invalid. */
  static Optional<AsOf> of(Query query, Headers headers) {
    return query
        .value(PARAMETER)
        .or(() -> headers.value(HEADER))
        .filter(text -> !text.isBlank())
        .map(text -> parse(PARAMETER, text.strip()));
  }

  /**
   * Parses a moment, or throws 400 with the parameter's name. A time without a zone is in UTC. A
   * time in whole seconds includes the events within that second.
   */
  static AsOf parse(String parameter, String text) {
    return parse(parameter, text, time -> time.endOrNow(Instant.now()));
  }

  private static AsOf parse(String parameter, String text, Function<When.Time, Instant> toInstant) {
    When when =
        new MomentParser(Instant.now(), ZoneOffset.UTC)
            .parse(text)
            .orElseThrow(() -> parseError(parameter, text));
    return switch (when) {
      case When.Event(long index) -> new Event(index);
      case When.Time time -> new Time(toInstant.apply(time));
    };
  }

  /** Parses the start of a period: a time in whole seconds is before the events of that second. */
  static AsOf parseStart(String parameter, String text) {
    return parse(parameter, text, When.Time::beforeStart);
  }

  public static ApiException parseError(String parameter, String text) {
    return new ApiException(
        400, "%s: '%s' (expected: %s)".formatted(parameter, text, MomentParser.EXPECTED));
  }
}
