package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** After which end of a task it is replaced. */
public enum RestartCondition implements ApiString {
  /** It is never replaced. */
  NONE("none"),
  /** Only after a failure. */
  ON_FAILURE("on-failure"),
  /** After any end; for a job, only after a failure. */
  ANY("any");

  private final String text;

  RestartCondition(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
