package io.skep.model.spec.node;

import io.skep.model.json.ApiString;

/** Whether a node runs tasks, as set by the operator. */
public enum Availability implements ApiString {
  /** The node accepts new tasks. */
  ACTIVE("active"),
  /** The node keeps its tasks but accepts no new ones. */
  PAUSE("pause"),
  /** The node's tasks are moved to other nodes. */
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
