package io.skep.model.spec;

import io.skep.model.json.ApiString;

/** The progress of an update or a rollback. */
public enum UpdateState implements ApiString {
  /** The update is in progress. */
  UPDATING("updating"),
  /** The update has stopped because too many tasks failed. */
  PAUSED("paused"),
  /** The update is finished. */
  COMPLETED("completed"),
  /** The rollback is in progress. */
  ROLLBACK_STARTED("rollback_started"),
  /** The rollback has stopped because too many tasks failed. */
  ROLLBACK_PAUSED("rollback_paused"),
  /** The rollback is finished. */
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
