package io.skep.model.limit;

import io.skep.model.Rejection;

/** The rejection of a value that exceeds a configured limit. */
public record Exceeded(Limit limit, String description, long value, long max) implements Rejection {
  @Override
  public Code code() {
    return Code.INVALID_ARGUMENT;
  }

  @Override
  public String message() {
    return description
        + ": "
        + value
        + " (expected: at most "
        + max
        + "; see the setting "
        + limit.setting()
        + ")";
  }
}
