package io.skep.audit.eventtree;

/** The Merkle tree over the log lacks events or hashes. The message is meant for the client. */
public final class TreeUnavailableException extends RuntimeException {
  TreeUnavailableException(String message) {
    super(message);
  }

  /** Returns the error for events that were moved to the archive while they were being read. */
  static TreeUnavailableException archived(long index) {
    return new TreeUnavailableException(
        "the events up to " + index + " have just moved to the archive");
  }
}
