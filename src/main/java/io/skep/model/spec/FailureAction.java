package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** What an update does when too many of its tasks fail. */
public enum FailureAction implements ApiString {
  PAUSE("pause"),
  CONTINUE("continue"),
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
