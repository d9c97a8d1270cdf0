package io.skep.journal;

/**
 * Thrown when the journal accepts no writes at the moment. All acknowledged writes are safe. The
 * API responds with status 503 and this message, which contains the reason.
 */
public final class JournalUnavailableException extends RuntimeException {
  public enum Reason {
    /** The journal's disk is full; writes resume when there is space again. */
    DISK_FULL,
    /** The disk has failed; writes resume after a restart with a working disk. */
    IO_ERROR,
    /** The database does not respond or has lost events; writes resume when that is fixed. */
    DATABASE,
    /** The keyspace contains another swarm's events; the operator must configure a new one. */
    ANOTHER_SWARM,
    /** The leader is missing events that this manager has; the operator must choose one history. */
    DIVERGED,
    /** Too many writes are waiting. */
    OVERLOADED,
    /** This manager was removed from the Raft group; the other managers accept writes. */
    REMOVED,
    CLOSED
  }

  private final Reason reason;

  public JournalUnavailableException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  public boolean isPermanent() {
    return reason() == Reason.ANOTHER_SWARM;
  }
}
