package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** When a task that has exited is replaced. */
public enum RestartCondition implements ApiString {
  NONE("none"),
  ON_FAILURE("on-failure"),
  /** After any exit; for a job, only after a failure. */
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
