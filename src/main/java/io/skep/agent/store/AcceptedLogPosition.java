package io.skep.agent.store;

import io.skep.protocol.LogPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The position of the leader's event log when this node last accepted assignments. It is used to
 * detect a leader that has lost events.
 *
 * <p>A leader normally has all events of its predecessors. One with fewer runs on a manager that
 * was reverted to a disk snapshot or a copy; it would stop newer tasks and start older ones on
 * their data. The Raft term does not reveal this, because each restart of a manager raises it.
 *
 * @param leaderLostEvents whether a leader was found to be missing events; remembered, because its
 *     log would soon grow past the stored position
 */
public record AcceptedLogPosition(long term, LogPosition position, boolean leaderLostEvents) {
  public static final AcceptedLogPosition NONE =
      new AcceptedLogPosition(0, new LogPosition("", 0, 0), false);

  private static final Pattern FORMAT =
      Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (true|false) (\\w*)");

  /**
   * Returns the state after receiving assignments; reject them if it has {@link #leaderLostEvents}.
   * Only a session's first assignments can prove a loss, as later ones may arrive out of order.
   */
  public AcceptedLogPosition advance(
      long nextTerm, @Nullable LogPosition next, boolean isFirstOfSession) {
    if (next == null) {
      return NONE;
    }
    if (!next.branch().equals(position.branch())) {
      // A restore or --force-new-cluster begins a new branch of the log; its state is accepted.
      return new AcceptedLogPosition(nextTerm, next, false);
    }
    if (leaderLostEvents) {
      return this;
    }
    // inherited() is the index of the last event when that leader took over.
    boolean isSameLeader = nextTerm == term && next.inherited() == position.inherited();
    long commonIndex = isSameLeader ? next.index() : next.inherited();
    return commonIndex < position.index()
        ? new AcceptedLogPosition(term, position, isFirstOfSession)
        : new AcceptedLogPosition(nextTerm, next, false);
  }

  /** Parses the output of {@link #format}. Damaged text yields NONE, which rejects no leader. */
  static AcceptedLogPosition parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    return parts.matches()
        ? new AcceptedLogPosition(
            Long.parseLong(parts.group(1)),
            new LogPosition(
                parts.group(5), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))),
            Boolean.parseBoolean(parts.group(4)))
        : NONE;
  }

  String format() {
    return term
        + " "
        + position.inherited()
        + " "
        + position.index()
        + " "
        + leaderLostEvents
        + " "
        + position.branch();
  }
}
