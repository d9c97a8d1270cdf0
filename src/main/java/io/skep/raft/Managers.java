package io.skep.raft;

import io.skep.model.spec.node.Reachability;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The swarm's managers (the Raft group) as seen by this one, and membership changes.
 *
 * <p>Thread-safe and non-blocking. The leader makes changes one at a time. Each stage completes
 * when the group has committed the change, or fails with {@link MembershipException} within two
 * minutes.
 */
public interface Managers {

  String selfId();

  /** The members of the group, including this one; empty while a new manager waits to be added. */
  List<Manager> members();

  /** The leader, as far as this manager knows; empty if there is none. */
  Optional<String> leader();

  /** Whether this manager is a leader with a majority, or has recently heard from such a leader. */
  boolean hasQuorum();

  /** Whether a majority of the members with matching IDs is reachable. Only the leader knows. */
  default boolean isQuorum(Predicate<String> filter) {
    List<Manager> all = members().stream().filter(each -> filter.test(each.id())).toList();
    long reachable =
        all.stream()
            .filter(
                each -> each.id().equals(selfId()) || each.reachability() == Reachability.REACHABLE)
            .count();
    return reachable > all.size() / 2;
  }

  /**
   * Asks the other managers to confirm that this one is the leader, because a leader may not know
   * that it has been replaced. Completes with the term in which it was the leader at some time
   * after this call; with 0 if it was not, or if too few have responded after two seconds. Never
   * fails.
   */
  CompletionStage<Long> confirmLeadership();

  /**
   * Adds a running manager that waits to join ({@link GroupConfig.Start#JOIN}), given its Raft
   * host:port, after bringing it up to date. Completes immediately if it is already a member with
   * this address. A member that had this address before is replaced in the same step.
   *
   * <p>Fails with {@link MembershipException.Reason#NOT_REACHED} within six seconds if the address
   * is not reachable; the group is not changed then.
   */
  CompletionStage<Void> add(String id, String address);

  /**
   * Makes this manager connect to a member's Raft server at another host:port, until the group
   * commits a new address for that member. Needs no leader, so managers whose addresses have all
   * changed can still elect one. The override is not stored, and is ignored for a non-member.
   */
  void redirect(String id, String address);

  /**
   * Removes a manager, which need not be running. If it is this one, leadership is transferred
   * first. Completes immediately for a non-member. The last manager cannot be removed.
   */
  CompletionStage<Void> remove(String id);

  /** The candidates for the next leader, the best first. Only the leader knows them. */
  List<Manager> successors();

  /** Transfers leadership to an up-to-date manager. Does nothing if that one already leads. */
  CompletionStage<Void> transferLeadership(String id);

  /** If leader, tries once to transfer leadership to any responsive manager. Never fails. */
  CompletionStage<Void> handOver();

  /** Completes when this manager was removed from the group; its journal then refuses writes. */
  CompletionStage<Void> removed();

  /**
   * Calls {@code changed} once initially and after each change of the leader or the members. The
   * calls are made in order on a thread that must not be blocked.
   */
  Leadership.Subscription subscribe(Runnable changed);

  /** A member with its Raft host:port, and whether it is the leader as far as this one knows. */
  record Manager(String id, String address, boolean isLeader, Reachability reachability) {}
}
