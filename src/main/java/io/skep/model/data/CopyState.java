package io.skep.model.data;

/** What is known of the files of one local volume. The stored names never change. */
public enum CopyState {
  /** Its node has not reported yet, or cannot look into it. It counts as having files. */
  UNKNOWN,
  EMPTY,
  FILLED,
  /** It was lost, and a policy or an operator has allowed its tasks to start with an empty one. */
  GIVEN_UP,
  /** The host lacks the disk or directory that had it. It may come back. */
  MISSING,
  /** It was removed from the disk that had it, as by {@code docker volume rm} or a prune. */
  REMOVED,
  /** Its files were deleted while no task ran. */
  EMPTIED,
  /** A move that the log lacks, as after a restore, has taken it to another host. */
  MOVED;

  /** Whether the volume had files, or may have had some, and its node does not find them. */
  public boolean isLost() {
    return compareTo(MISSING) >= 0;
  }

  /** Whether a start on an empty volume would go without data. */
  public boolean needsProtection() {
    return this != EMPTY && this != GIVEN_UP;
  }

  /** Whether somebody has deleted the files, so that waiting does not bring them back. */
  public boolean isDeleted() {
    return this == REMOVED || this == EMPTIED;
  }

  /** Returns the state as the predicate of a sentence about the volume. */
  public String words(String movedTo) {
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
