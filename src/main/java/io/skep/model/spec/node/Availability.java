package io.skep.model.spec.node;

import io.skep.model.json.ApiString;

/** Whether a node runs tasks, as set by the operator. */
public enum Availability implements ApiString {
  /** It takes new tasks. */
  ACTIVE("active"),
  /** It keeps its tasks and takes no new ones. */
  PAUSE("pause"),
  /** Its tasks are moved to other nodes. */
  DRAIN("drain");

  private final String text;

  Availability(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
