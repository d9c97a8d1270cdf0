package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** The progress of an update or a rollback. */
public enum UpdateState implements ApiString {
  UPDATING("updating"),
  /** The update has stopped because too many tasks failed. */
  PAUSED("paused"),
  COMPLETED("completed"),
  ROLLBACK_STARTED("rollback_started"),
  /** The rollback has stopped because too many tasks failed. */
  ROLLBACK_PAUSED("rollback_paused"),
  ROLLBACK_COMPLETED("rollback_completed");

  private final String text;

  UpdateState(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
