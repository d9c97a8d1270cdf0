package io.skep.model.limit;

import io.skep.model.Rejection;

/** The rejection of a value that exceeds a configured limit. */
public record Exceeded(Limit limit, String what, long value, long most) implements Rejection {
  @Override
  public Code code() {
    return Code.INVALID_ARGUMENT;
  }

  @Override
  public String message() {
    return what
        + ": "
        + value
        + " (expected: at most "
        + most
        + "; see the setting "
        + limit.setting()
        + ")";
  }
}
