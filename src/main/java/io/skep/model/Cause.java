package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The cause of an event: either an external command or an earlier event. Its text form is {@code
 * command:REQUEST_ID DESCRIPTION} or {@code event:INDEX}, with an index in the event log.
 */
public record Cause(@JsonValue String value) {
  private static final String EVENT = "event:";
  private static final String COMMAND = "command:";

  /** Allows at most 18 digits, so that every match fits into a long. */
  private static final Pattern EVENT_INDEX = Pattern.compile(EVENT + "[0-9]{1,18}");

  @JsonCreator
  public Cause {
    if (!value.startsWith(COMMAND) && !EVENT_INDEX.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "cause: " + value + " (expected: command:ID WORDS or event:INDEX)");
    }
  }

  /** Returns the cause for an external command, described as in {@code POST /services}. */
  public static Cause command(String requestId, String description) {
    return new Cause(COMMAND + requestId + " " + description);
  }

  public static Cause event(long index) {
    return new Cause(EVENT + index);
  }

  public OptionalLong eventIndex() {
    return value.startsWith(EVENT)
        ? OptionalLong.of(Long.parseLong(value.substring(EVENT.length())))
        : OptionalLong.empty();
  }

  public Optional<String> requestId() {
    return value.startsWith(COMMAND)
        ? Optional.of(value.substring(COMMAND.length()).split(" ", 2)[0])
        : Optional.empty();
  }

  public boolean isFromRequest(String requestId) {
    return value.startsWith(COMMAND + requestId + " ");
  }

  @Override
  public String toString() {
    return value;
  }
}
