package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The managers that an agent knows, and which of them to call next. Not thread-safe; used by one
 * actor only.
 */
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

  /** A manager that has not read its log yet names no other managers. Keep the known ones then. */
  private Frame.Managers withOthers(Frame.Managers told) {
    return told.managers().stream().allMatch(self::equals)
        ? new Frame.Managers(
            told.term(), told.leader(), told.gossip(), last.managers(), last.ids(), told.defaults())
        : told;
  }

  /**
   * As {@link #learn}, for information from the connected manager. After a lost session it counts
   * as changed even if it is the same.
   */
  boolean hear(Frame.Managers said) {
    boolean again = lost && !isOlder(said);
    lost = false;
    return learn(said) || again;
  }

  private boolean isOlder(Frame.Managers said) {
    return said.term() < last.term()
        || (said.term() == last.term() && said.leader() == null && last.leader() != null);
  }

  /** Whether this names the leader of a later term, or the first one of the known term. */
  boolean isSuccession(Frame.Managers said) {
    return said.leader() != null
        && (said.term() > last.term() || (said.term() == last.term() && last.leader() == null));
  }

  /** The managers besides this node and the given one. */
  List<String> besides(@Nullable String manager) {
    return last.managers().stream()
        .filter(each -> !each.equals(self) && !each.equals(manager))
        .toList();
  }

  /** Adds addresses to try, in place of those that were discovered before. */
  void discover(List<String> addresses) {
    discovered = addresses;
  }

  /** Records that this manager has answered, with another's address as that of the leader. */
  void referredBy(@Nullable String manager) {
    referrer = manager;
  }

  /** Records that the session with a manager was lost. */
  void lose() {
    lost = true;
  }

  /** The address of the leader; empty if that is this node, or did not answer the last call. */
  Optional<String> leader() {
    return Optional.ofNullable(last.leader())
        .filter(each -> !each.equals(self) && !each.equals(failed));
  }

  /** Whether this manager is the leader, as far as known. */
  boolean leads(@Nullable String manager) {
    return manager != null && manager.equals(last.leader());
  }

  /** Records that this manager does not answer, so that others are asked for the leader first. */
  void fail(@Nullable String manager) {
    failed = manager;
  }

  /**
   * Whether the named leader is doubtful: it did not answer, or its term is older than the known
   * one. The information may come from a manager that is cut off from the others, but may also be
   * right.
   */
  boolean doubts(Frame.Managers said) {
    boolean doubtful = said.leader() != null && (said.leader().equals(failed) || isOlder(said));
    doubted = doubtful ? said : null;
    return doubtful;
  }

  /** Accepts the doubtful leader, as no better information has arrived. */
  void forgive() {
    failed = null;
    Frame.Managers said = doubted;
    if (said != null) {
      last = withOthers(said);
      doubted = null;
    }
  }

  /** Discards the doubtful information: the connected manager sends assignments, so it leads. */
  void trust() {
    doubted = null;
  }

  /**
   * The manager to call next: the leader if known, else once the manager that has named it, else
   * each in turn. After a renumbering, that one may be the only one whose address is right.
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
