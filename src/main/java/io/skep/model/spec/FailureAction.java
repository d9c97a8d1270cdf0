package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** What an update does when too many of its tasks fail. */
public enum FailureAction implements ApiString {
  /** It stops where it is. */
  PAUSE("pause"),
  /** It ignores the failures. */
  CONTINUE("continue"),
  /** It returns to the previous spec. */
  ROLLBACK("rollback");

  private final String text;

  FailureAction(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
