package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** The order in which an update replaces a task. */
public enum UpdateOrder implements ApiString {
  /** The old task stops before the new one starts. */
  STOP_FIRST("stop-first"),
  /** The old task stops when the new one runs. */
  START_FIRST("start-first");

  private final String text;

  UpdateOrder(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
