package io.skep.agent;

import io.skep.protocol.LogPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How far the log went when this node last obeyed a leader.
 *
 * <p>Every leader has all events of those before it. One that has fewer runs on a manager that was
 * put back to a snapshot or a copy, and would stop newer tasks and start older ones on their data.
 * Its term does not show that, since each restart of a manager raises it.
 *
 * @param isLost whether a leader has been found to lack events; its log would soon grow past them
 */
record ObeyedLog(long term, LogPosition position, boolean isLost) {
  static final ObeyedLog NONE = new ObeyedLog(0, new LogPosition("", 0, 0), false);

  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,18}) (\\d{1,18}) (\\d{1,18}) (true|false) (\\w*)");

  /**
   * Returns the state after an order, which must not be carried out if that {@link #isLost}.
   *
   * @param opensSession whether it is the first order of a session; later ones may arrive late
   */
  ObeyedLog after(long nextTerm, @Nullable LogPosition next, boolean opensSession) {
    if (next == null) {
      return NONE;
    }
    if (!next.branch().equals(position.branch())) {
      // An operator has decided to go on from the state that the leader has.
      return new ObeyedLog(nextTerm, next, false);
    }
    if (isLost) {
      return this;
    }
    boolean isSameLeader = nextTerm == term && next.inherited() == position.inherited();
    long shared = isSameLeader ? next.index() : next.inherited();
    return shared < position.index()
        ? new ObeyedLog(term, position, opensSession)
        : new ObeyedLog(nextTerm, next, false);
  }

  /** Reads {@link #text}. A damaged file holds nothing back. */
  static ObeyedLog parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? new ObeyedLog(
            Long.parseLong(parts.group(1)),
            new LogPosition(
                parts.group(5), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))),
            Boolean.parseBoolean(parts.group(4)))
        : NONE;
  }

  String text() {
    return term
        + " "
        + position.inherited()
        + " "
        + position.index()
        + " "
        + isLost
        + " "
        + position.branch();
  }
}
