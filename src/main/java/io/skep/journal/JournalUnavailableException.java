package io.skep.journal;

/**
 * Thrown when the journal accepts no writes at the moment. All acknowledged writes are safe.
 *
 * <p>The API responds with status 503 and this message, which contains the reason.
 */
public final class JournalUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The reason why writes are refused. */
  public enum Reason {
    /** The journal's disk is full; writes resume when there is space again. */
    DISK_FULL,
    /** The disk has failed; writes resume after a restart with a working disk. */
    IO_ERROR,
    /**
     * The journal's database does not respond or has lost events; writes resume when it is well.
     */
    DATABASE,
    /**
     * The database contains the events of another swarm; the operator must configure another
     * keyspace.
     */
    ANOTHER_SWARM,
    /** The leader lacks events that this manager has; the operator must choose between them. */
    DIVERGED,
    /** Too many writes are waiting. */
    OVERLOADED,
    /** This manager was removed from the Raft group; the other managers accept writes. */
    REMOVED,
    /** The journal has been closed. */
    CLOSED
  }

  private final Reason reason;

  /** Creates an exception with a reason for programs and a message for users. */
  public JournalUnavailableException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  /** The reason why writes are refused. */
  public Reason reason() {
    return reason;
  }

  /** Whether waiting cannot help. */
  public boolean isForGood() {
    return reason() == Reason.ANOTHER_SWARM;
  }
}
