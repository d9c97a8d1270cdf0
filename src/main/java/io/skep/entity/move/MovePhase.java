package io.skep.entity.move;

import java.util.Locale;

/**
 * The phase of a move of local volumes to other nodes. The first three phases repeat for each part,
 * a group of volumes that move together.
 */
public enum MovePhase {
  /** The volumes are copied while their tasks run. */
  COPYING,
  /** The tasks stop, and the remaining data is copied. */
  STOPPING,
  /** The target renames its copies to the volumes' names. The source is still authoritative. */
  SWITCHING,
  /** All parts have moved, and the source node is to be drained. */
  DRAINING,
  /** The current part was aborted, and the target node deletes its copy. */
  DISCARDING,
  /** Only the source node's outdated copies remain to be renamed, which sets them aside. */
  TIDYING,
  DONE,
  FAILED;

  public String apiName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the current part has neither moved nor been aborted yet. */
  public boolean isBeforeSwitch() {
    return compareTo(SWITCHING) <= 0;
  }

  /** Whether no task may use the volumes of the current part. */
  public boolean stopsTasks() {
    return this == STOPPING || this == SWITCHING;
  }

  public boolean hasEnded() {
    return this == DONE || this == FAILED;
  }
}
