package io.skep.entity.move;

import java.util.Locale;

/** Where a move is. The first three are those of each of its parts. */
public enum MovePhase {
  /** The volumes are copied while their tasks run. */
  COPYING,
  /** The tasks stop, and the rest is copied. */
  STOPPING,
  /** The new node gives its copy the real names. The old node's copy still counts. */
  SWITCHING,
  /** All parts have moved, and the node is to be drained. */
  DRAINING,
  /** The present part was given up, and the new node deletes its copy. */
  DISCARDING,
  /** Nothing is left but for the old node to set copies aside. */
  TIDYING,
  DONE,
  FAILED;

  /** Returns its name in the API. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the present part may still move, and has not yet. */
  public boolean isBeforeSwitch() {
    return compareTo(SWITCHING) <= 0;
  }

  /** Whether no task may use the volumes of the present part. */
  public boolean stopsTasks() {
    return this == STOPPING || this == SWITCHING;
  }

  /** Whether nothing is left to do. */
  public boolean hasEnded() {
    return this == DONE || this == FAILED;
  }
}
