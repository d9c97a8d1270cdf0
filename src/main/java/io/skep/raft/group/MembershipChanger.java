package io.skep.raft.group;

import io.skep.raft.Managers;
import io.skep.raft.MembershipChange;
import io.skep.raft.MembershipException;
import io.skep.raft.MembershipException.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link MembershipChange}: compares the Raft group with the desired state, takes the
 * next step, and repeats until the state is reached or the timeout expires.
 *
 * <p>Raft makes one change at a time and may refuse one for a while, for example because another is
 * in progress, a new leader is not ready, or the new member lags behind. A step may also succeed
 * although its reply is lost. So the result of a step is not trusted: the loop ends only when the
 * group's configuration shows the change. The methods block.
 */
final class MembershipChanger {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipChanger.class);
  private static final Duration LIMIT = Duration.ofSeconds(110);
  private static final Duration TRANSFER_LIMIT = Duration.ofSeconds(10);
  private static final long STEP_SECONDS = 35;
  private static final long TRANSFER_MILLIS = 3_000;
  private static final long PAUSE_MILLIS = 100;

  private final String self;
  private final Supplier<@Nullable ManagerGroup> running;

  /** Returns the candidates for the next leader, the best first. */
  private final Supplier<List<Managers.Manager>> successors;

  private final long began = System.nanoTime();
  private String lastTrouble = "no answer";
  private boolean silent;

  MembershipChanger(
      String self,
      Supplier<@Nullable ManagerGroup> running,
      Supplier<List<Managers.Manager>> successors) {
    this.self = self;
    this.running = running;
    this.successors = successors;
  }

  /**
   * Carries out the change.
   *
   * @return false if a new manager does not respond: the caller should let other changes run before
   *     it tries again
   * @throws MembershipException if the change is refused or times out
   */
  boolean make(MembershipChange change) throws InterruptedException {
    silent = false;
    // The leader accepts no writes during a transfer, so a transfer that hangs must end soon.
    var limit = change instanceof MembershipChange.Transfer ? TRANSFER_LIMIT : LIMIT;
    while (!isMadeAfterStep(change)) {
      if (System.nanoTime() - began > limit.toNanos()) {
        throw new MembershipException(
            Reason.TIMED_OUT,
            change + " was not agreed on within " + limit.toSeconds() + " s: " + lastTrouble);
      }
      if (silent) {
        return false;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return true;
  }

  /** Returns true if the change is complete; otherwise attempts the next step. */
  private boolean isMadeAfterStep(MembershipChange change) throws InterruptedException {
    var group = running.get();
    if (group == null) {
      lastTrouble = "the Raft member is not running";
      return false;
    }
    try {
      return switch (change) {
        case MembershipChange.Add add -> add(group, add);
        case MembershipChange.Remove remove -> remove(group, remove);
        case MembershipChange.Transfer transfer -> transfer(group, transfer.id());
      };
    } catch (IOException e) {
      lastTrouble = String.valueOf(e.getMessage());
      return false;
    }
  }

  private boolean add(ManagerGroup group, MembershipChange.Add add)
      throws IOException, InterruptedException {
    var now = group.peers();
    var added = ManagerGroup.peer(add.id(), add.address());
    boolean marked = now.stream().anyMatch(one -> one.getPriority() != 0);
    if (now.stream().anyMatch(one -> isSame(one, added)) && isSettled(group) && !marked) {
      return true;
    }
    requireLeading(group);
    if (now.stream().anyMatch(one -> one.getId().equals(added.getId()))) {
      step(group.change(now, moved(now, added, marked)));
      return false;
    }
    var next = without(now, add.id());
    // An existing member with this address must be dead, as the new one uses its port. If it stayed
    // in the group, it would still count for the majority.
    next.removeIf(one -> Objects.equals(one.getAddress(), added.getAddress()));
    next.add(added);
    silent = step(group.change(now, next)) instanceof ReconfigurationTimeoutException;
    return false;
  }

  /**
   * Returns the members with one address replaced. Ratis ignores a change that only affects
   * addresses, so the leader's priority is raised too, and reset in the next step. Raising another
   * member's priority would make that member the leader.
   */
  private List<RaftPeer> moved(Collection<RaftPeer> now, RaftPeer to, boolean marked) {
    return now.stream()
        .map(one -> one.getId().equals(to.getId()) ? to : one)
        .map(
            one ->
                RaftPeer.newBuilder(one)
                    .setPriority(!marked && one.getId().toString().equals(self) ? 1 : 0)
                    .build())
        .toList();
  }

  private static boolean isSame(RaftPeer one, RaftPeer other) {
    return one.getId().equals(other.getId())
        && Objects.equals(one.getAddress(), other.getAddress());
  }

  private boolean remove(ManagerGroup group, MembershipChange.Remove remove)
      throws IOException, InterruptedException {
    var now = group.peers();
    var next = without(now, remove.id());
    if (next.size() == now.size() && isSettled(group)) {
      return true;
    }
    if (next.isEmpty()) {
      throw new MembershipException(
          Reason.REFUSED, remove.id() + " is the last manager and cannot be removed");
    }
    if (!remove.id().equals(self)) {
      requireLeading(group);
      step(group.change(now, next));
      return false;
    }
    if (isLeading(group)) {
      transferToAny(group);
      return false;
    }
    return leaveThrough(group, now, next);
  }

  /** Asks the leader to remove this member. */
  private boolean leaveThrough(
      ManagerGroup group, Collection<RaftPeer> now, Collection<RaftPeer> next) throws IOException {
    var leaderId = group.info().getLeaderId();
    var leader = next.stream().filter(one -> one.getId().equals(leaderId)).findFirst();
    if (leader.isEmpty()) {
      lastTrouble = "nobody leads";
      return false;
    }
    var reply = group.changeThrough(leader.get(), now, next);
    note(reply);
    return reply.isSuccess();
  }

  private void transferToAny(ManagerGroup group) throws InterruptedException {
    var others = successors.get();
    if (others.isEmpty()) {
      lastTrouble = "no other manager responds, so none can become the leader";
    }
    for (var other : others) {
      if (!isLeading(group)) {
        return;
      }
      step(group.transfer(other.id(), TRANSFER_MILLIS));
    }
  }

  private boolean transfer(ManagerGroup group, String to) throws IOException, InterruptedException {
    var leader = group.info().getLeaderId();
    if (leader != null && leader.toString().equals(to)) {
      return true;
    }
    if (group.peers().stream().noneMatch(one -> one.getId().toString().equals(to))) {
      throw new MembershipException(Reason.REFUSED, to + " is not a manager of this group");
    }
    if (leader != null) {
      requireLeading(group);
      step(group.transfer(to, TRANSFER_MILLIS));
    }
    return false;
  }

  /** Waits for a step. Returns its exception, or null after a success or a timeout. */
  private @Nullable Throwable step(CompletableFuture<RaftClientReply> asked)
      throws InterruptedException {
    try {
      var reply = asked.get(STEP_SECONDS, TimeUnit.SECONDS);
      note(reply);
      return reply.getException();
    } catch (ExecutionException e) {
      lastTrouble = String.valueOf(e.getCause());
      return e.getCause();
    } catch (TimeoutException e) {
      lastTrouble = "no answer within " + STEP_SECONDS + " s";
    }
    return null;
  }

  private void note(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      lastTrouble = String.valueOf(reply.getException());
      LOG.debug("the group refused a step of a change: {}", lastTrouble);
    }
  }

  /** Whether the latest configuration is committed, and not only known to this member. */
  private static boolean isSettled(ManagerGroup group) throws IOException {
    return group.isConfigurationCommitted();
  }

  private static boolean isLeading(ManagerGroup group) {
    try {
      return group.info().isLeader();
    } catch (IOException notStarted) {
      return false;
    }
  }

  private void requireLeading(ManagerGroup group) throws IOException {
    var leader = group.info().getLeaderId();
    if (!isLeading(group)) {
      throw new MembershipException(
          Reason.NOT_LEADER,
          leader == null
              ? "nobody leads the managers (expected: " + self + ")"
              : leader + " leads the managers (expected: " + self + ")");
    }
  }

  private static List<RaftPeer> without(Collection<RaftPeer> peers, String id) {
    var rest = new ArrayList<>(peers);
    rest.removeIf(one -> one.getId().toString().equals(id));
    return rest;
  }
}
