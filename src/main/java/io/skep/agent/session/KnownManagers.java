package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Tracks the managers' addresses, and picks the one to connect to next. Not thread-safe. */
final class KnownManagers {
  private final String self;
  private Frame.Managers last = new Frame.Managers(0, null, null, List.of());
  private @Nullable String failed;
  private @Nullable String referrer;
  private Frame.@Nullable Managers doubted;
  private boolean lost;
  private List<String> discovered = List.of();
  private int turn = -1;

  KnownManagers(String self) {
    this.self = self;
  }

  /** Applies new information unless it is outdated; returns whether anything changed. */
  boolean learn(Frame.Managers told) {
    Frame.Managers said = withOthers(told);
    boolean news = !isOlder(said) && !said.equals(last);
    if (news) {
      if (said.leader() != null && said.term() > last.term()) {
        failed = null;
      }
      last = said;
    }
    return news;
  }

  /** Retains the known managers if the sender lists none, as it does before reading its log. */
  private Frame.Managers withOthers(Frame.Managers told) {
    return told.managers().stream().allMatch(self::equals)
        ? new Frame.Managers(
            told.term(), told.leader(), told.gossip(), last.managers(), last.ids(), told.defaults())
        : told;
  }

  /** Like {@link #learn}, but after a lost session an identical update counts as a change. */
  boolean hear(Frame.Managers said) {
    boolean again = lost && !isOlder(said);
    lost = false;
    return learn(said) || again;
  }

  private boolean isOlder(Frame.Managers said) {
    return said.term() < last.term()
        || (said.term() == last.term() && said.leader() == null && last.leader() != null);
  }

  /** Whether the update names the leader of a later term, or the first of the current term. */
  boolean isSuccession(Frame.Managers said) {
    return said.leader() != null
        && (said.term() > last.term() || (said.term() == last.term() && last.leader() == null));
  }

  /** The managers other than this node and the given one. */
  List<String> besides(@Nullable String manager) {
    return last.managers().stream()
        .filter(each -> !each.equals(self) && !each.equals(manager))
        .toList();
  }

  /** Sets additional addresses to try, replacing those discovered before. */
  void discover(List<String> addresses) {
    discovered = addresses;
  }

  /** Records a manager that responded and named another manager as the leader. */
  void referredBy(@Nullable String manager) {
    referrer = manager;
  }

  void lose() {
    lost = true;
  }

  /** The leader's address; empty if unknown, this node, or unreachable at the last attempt. */
  Optional<String> leader() {
    return Optional.ofNullable(last.leader())
        .filter(each -> !each.equals(self) && !each.equals(failed));
  }

  boolean leads(@Nullable String manager) {
    return manager != null && manager.equals(last.leader());
  }

  /** Records that a manager is unreachable, so that others are asked for the leader first. */
  void fail(@Nullable String manager) {
    failed = manager;
  }

  /**
   * Returns whether the named leader is doubtful, and remembers the update if so. A leader is
   * doubtful if it was unreachable or its term is older than the known one. Such an update may come
   * from a partitioned manager, but may also be right.
   */
  boolean doubts(Frame.Managers said) {
    boolean doubtful = said.leader() != null && (said.leader().equals(failed) || isOlder(said));
    doubted = doubtful ? said : null;
    return doubtful;
  }

  /** Accepts the doubtful leader, because no better information has arrived. */
  void forgive() {
    failed = null;
    Frame.Managers said = doubted;
    if (said != null) {
      last = withOthers(said);
      doubted = null;
    }
  }

  /** Discards the doubtful update, once the connected manager has proved to be the leader. */
  void trust() {
    doubted = null;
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
    String back = referrer;
    referrer = null;
    if (back != null && !back.equals(failed)) {
      return Optional.of(back);
    }
    List<String> others = new ArrayList<>(last.managers());
    String named = last.leader();
    if (named != null && !others.contains(named)) {
      others.add(named);
    }
    discovered.stream().filter(each -> !others.contains(each)).forEach(others::add);
    others.remove(self);
    if (others.isEmpty()) {
      return Optional.empty();
    }
    turn++;
    String next = others.get(turn % others.size());
    if (next.equals(failed) && others.size() > 1) {
      turn++;
      next = others.get(turn % others.size());
    }
    return Optional.of(next);
  }
}
