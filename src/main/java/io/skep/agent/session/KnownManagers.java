package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the managers' addresses, and picks the one to connect to next. Not thread-safe. */
final class KnownManagers {
  private final String ownAddress;
  private Frame.Managers current = new Frame.Managers(0, null, null, List.of());
  private @Nullable String unreachable; // the manager that last failed to connect
  private @Nullable String referrer; // the manager that named the leader
  private Frame.@Nullable Managers doubtfulUpdate;
  private boolean sessionLost;
  private List<String> discovered = List.of(); // further addresses to try
  private int roundRobinIndex = -1;

  KnownManagers(String ownAddress) {
    this.ownAddress = ownAddress;
  }

  /** Applies new information unless it is outdated; returns whether anything changed. */
  boolean learn(Frame.Managers received) {
    Frame.Managers update = withKnownManagers(received);
    boolean changed = !isOlder(update) && !update.equals(current);
    if (changed) {
      if (update.leader() != null && update.term() > current.term()) {
        unreachable = null;
      }
      current = update;
    }
    return changed;
  }

  /** Keeps the known managers if the sender lists no others, as before it has read its log. */
  private Frame.Managers withKnownManagers(Frame.Managers received) {
    return received.managers().stream().allMatch(ownAddress::equals)
        ? new Frame.Managers(
            received.term(),
            received.leader(),
            received.gossip(),
            current.managers(),
            current.ids(),
            received.defaults())
        : received;
  }

  /** Like {@link #learn}, but after a lost session an identical update counts as a change. */
  boolean learnFromSession(Frame.Managers update) {
    boolean reconnected = sessionLost && !isOlder(update);
    sessionLost = false;
    return learn(update) || reconnected;
  }

  private boolean isOlder(Frame.Managers update) {
    return update.term() < current.term()
        || (update.term() == current.term() && update.leader() == null && current.leader() != null);
  }

  /** Whether the update names the leader of a later term, or the first of the current term. */
  boolean namesNewLeader(Frame.Managers update) {
    return update.leader() != null
        && (update.term() > current.term()
            || (update.term() == current.term() && current.leader() == null));
  }

  /** Returns the addresses of the managers other than this node and the given one. */
  List<String> managersExcept(@Nullable String manager) {
    return current.managers().stream()
        .filter(each -> !each.equals(ownAddress) && !each.equals(manager))
        .toList();
  }

  void setDiscovered(List<String> addresses) {
    discovered = addresses;
  }

  void setReferrer(@Nullable String manager) {
    referrer = manager;
  }

  void markSessionLost() {
    sessionLost = true;
  }

  /** The leader's address; empty if unknown, this node, or unreachable at the last attempt. */
  Optional<String> leader() {
    return Optional.ofNullable(current.leader())
        .filter(each -> !each.equals(ownAddress) && !each.equals(unreachable));
  }

  boolean isLeader(@Nullable String manager) {
    return manager != null && manager.equals(current.leader());
  }

  /** Records that a manager is unreachable, so that others are asked for the leader first. */
  void markUnreachable(@Nullable String manager) {
    unreachable = manager;
  }

  /**
   * Returns whether the named leader is doubtful, and remembers the update if so. A leader is
   * doubtful if it was unreachable or its term is older than the known one. Such an update may come
   * from a partitioned manager, but may also be right.
   */
  boolean checkDoubtful(Frame.Managers update) {
    boolean doubtful =
        update.leader() != null && (update.leader().equals(unreachable) || isOlder(update));
    doubtfulUpdate = doubtful ? update : null;
    return doubtful;
  }

  /** Accepts the doubtful leader, because no better information has arrived. */
  void acceptDoubtful() {
    unreachable = null;
    Frame.Managers update = doubtfulUpdate;
    if (update != null) {
      current = withKnownManagers(update);
      doubtfulUpdate = null;
    }
  }

  /** Discards the doubtful update, once the connected manager has proved to be the leader. */
  void discardDoubtful() {
    doubtfulUpdate = null;
  }

  /**
   * Returns the manager to connect to next: the leader if known; else, once, the manager that named
   * the leader; else each in turn. After addresses have changed, the referring manager may be the
   * only one whose known address is still right.
   */
  Optional<String> next() {
    Optional<String> leader = leader();
    if (leader.isPresent()) {
      return leader;
    }
    String referring = referrer;
    referrer = null;
    if (referring != null && !referring.equals(unreachable)) {
      return Optional.of(referring);
    }
    List<String> others = new ArrayList<>(current.managers());
    String leaderAddress = current.leader();
    if (leaderAddress != null && !others.contains(leaderAddress)) {
      others.add(leaderAddress);
    }
    discovered.stream().filter(each -> !others.contains(each)).forEach(others::add);
    others.remove(ownAddress);
    if (others.isEmpty()) {
      return Optional.empty();
    }
    roundRobinIndex++;
    String next = others.get(roundRobinIndex % others.size());
    if (next.equals(unreachable) && others.size() > 1) {
      roundRobinIndex++;
      next = others.get(roundRobinIndex % others.size());
    }
    return Optional.of(next);
  }
}
