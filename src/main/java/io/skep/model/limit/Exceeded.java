package io.skep.model.limit;

import io.skep.model.Rejection;

/**
 * The refusal of a value above a limit.
 *
 * @param what names the value for the client
 */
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
