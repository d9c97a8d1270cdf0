package io.skep.model.data;

/** What is known about the files of a local volume on one host. The names are persisted. */
public enum CopyState {
  /** The node has not reported yet, or cannot inspect the volume. Treated as having files. */
  UNKNOWN,
  EMPTY,
  FILLED,
  /** The data was lost, and a policy or an operator has allowed tasks to start without it. */
  GIVEN_UP,
  /** The disk or directory that held the volume is absent from the host. It may come back. */
  MISSING,
  /** The volume was removed from its disk, as by {@code docker volume rm} or a prune. */
  REMOVED,
  /** The volume's files were deleted while no task was running. */
  EMPTIED,
  /** The volume was moved to another host, but a restored event log lacks that move. */
  MOVED;

  /** Whether the volume had files, or may have had some, and its node cannot find them. */
  public boolean isLost() {
    return compareTo(MISSING) >= 0;
  }

  /** Whether the volume may hold data, so that a task must not start on an empty one instead. */
  public boolean mayHoldData() {
    return this != EMPTY && this != GIVEN_UP;
  }

  /** Whether the files were deleted, so that waiting will not bring them back. */
  public boolean isDeleted() {
    return this == REMOVED || this == EMPTIED;
  }

  /** Returns a phrase that completes "The volume ...". */
  public String describe(String movedTo) {
    return switch (this) {
      case UNKNOWN -> "exists";
      case EMPTY -> "is empty";
      case FILLED -> "has files";
      case GIVEN_UP -> "starts empty";
      case MISSING -> "is missing or empty";
      case REMOVED -> "was removed";
      case EMPTIED -> "was emptied";
      case MOVED -> "has moved to " + movedTo;
    };
  }
}
