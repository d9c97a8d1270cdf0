package io.skep.raft;

/** Thrown when a change of the managers' Raft group has failed, or its outcome is unknown. */
public final class MembershipException extends RuntimeException {
  public enum Reason {
    /** Only the leader can change the group. The message names the leader if it is known. */
    NOT_LEADER,
    /** The change would remove the last manager, or names an unknown one. */
    REFUSED,
    /** The change was not committed in time: no majority, or the new manager is unreachable. */
    TIMED_OUT,
    /** The new manager is not reachable at its address, so no change was attempted. */
    NOT_REACHED,
    /** The journal was closed in the meantime. */
    CLOSED
  }

  private final Reason reason;

  public MembershipException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
