package io.skep.model.spec.node;

import io.skep.model.json.ApiString;

/** Whether a manager responds. Only the leader communicates with all of them. */
public enum Reachability implements ApiString {
  /** Not known: a follower only knows about itself and the leader. */
  UNKNOWN("unknown"),
  REACHABLE("reachable"),
  /** The manager has not responded for several election timeouts. */
  UNREACHABLE("unreachable");

  private final String text;

  Reachability(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }
}
