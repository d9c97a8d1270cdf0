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
  private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(110);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);
  private static final long STEP_TIMEOUT_SECONDS = 35;
  private static final long TRANSFER_ATTEMPT_MILLIS = 3_000;
  private static final long RETRY_DELAY_MILLIS = 100;

  private final String self;
  private final Supplier<@Nullable ManagerGroup> currentMember;

  /** Returns the candidates for the next leader, the best first. */
  private final Supplier<List<Managers.Manager>> successors;

  private final long startNanos = System.nanoTime();
  private String lastError = "no answer";
  private boolean newMemberUnresponsive;

  MembershipChanger(
      String self,
      Supplier<@Nullable ManagerGroup> currentMember,
      Supplier<List<Managers.Manager>> successors) {
    this.self = self;
    this.currentMember = currentMember;
    this.successors = successors;
  }

  /**
   * Carries out the change, or throws {@link MembershipException} on refusal or timeout. Returns
   * false if a new manager does not respond: the caller should let other changes run, then retry.
   */
  boolean apply(MembershipChange change) throws InterruptedException {
    newMemberUnresponsive = false;
    // The leader accepts no writes during a leadership transfer, so one that hangs must end soon.
    var timeout = change instanceof MembershipChange.Transfer ? TRANSFER_TIMEOUT : CHANGE_TIMEOUT;
    while (!advance(change)) {
      if (System.nanoTime() - startNanos > timeout.toNanos()) {
        throw new MembershipException(
            Reason.TIMED_OUT,
            change + " was not agreed on within " + timeout.toSeconds() + " s: " + lastError);
      }
      if (newMemberUnresponsive) {
        return false;
      }
      Thread.sleep(RETRY_DELAY_MILLIS);
    }
    return true;
  }

  /** Returns true if the change is complete; otherwise attempts the next step. */
  private boolean advance(MembershipChange change) throws InterruptedException {
    var group = currentMember.get();
    if (group == null) {
      lastError = "the Raft member is not running";
      return false;
    }
    try {
      return switch (change) {
        case MembershipChange.Add add -> add(group, add);
        case MembershipChange.Remove remove -> remove(group, remove);
        case MembershipChange.Transfer transfer -> transfer(group, transfer.id());
      };
    } catch (IOException e) {
      lastError = String.valueOf(e.getMessage());
      return false;
    }
  }

  private boolean add(ManagerGroup group, MembershipChange.Add add)
      throws IOException, InterruptedException {
    var current = group.peers();
    var added = ManagerGroup.peer(add.id(), add.address());
    boolean priorityRaised = current.stream().anyMatch(one -> one.getPriority() != 0);
    if (current.stream().anyMatch(one -> isSame(one, added))
        && isCommitted(group)
        && !priorityRaised) {
      return true;
    }
    requireLeading(group);
    if (current.stream().anyMatch(one -> one.getId().equals(added.getId()))) {
      awaitStep(group.changeMembers(current, withNewAddress(current, added, priorityRaised)));
      return false;
    }
    var next = without(current, add.id());
    // An existing member with this address must be dead, as the new one uses its port. If it stayed
    // in the group, it would still count for the majority.
    next.removeIf(one -> Objects.equals(one.getAddress(), added.getAddress()));
    next.add(added);
    newMemberUnresponsive =
        awaitStep(group.changeMembers(current, next)) instanceof ReconfigurationTimeoutException;
    return false;
  }

  /**
   * Returns the members with one address replaced. Ratis ignores a change that only affects
   * addresses, so the leader's priority is raised too, and reset in the next step. Raising another
   * member's priority would make that member the leader.
   */
  private List<RaftPeer> withNewAddress(
      Collection<RaftPeer> current, RaftPeer updated, boolean priorityRaised) {
    return current.stream()
        .map(one -> one.getId().equals(updated.getId()) ? updated : one)
        .map(
            one ->
                RaftPeer.newBuilder(one)
                    .setPriority(!priorityRaised && one.getId().toString().equals(self) ? 1 : 0)
                    .build())
        .toList();
  }

  private static boolean isSame(RaftPeer one, RaftPeer other) {
    return one.getId().equals(other.getId())
        && Objects.equals(one.getAddress(), other.getAddress());
  }

  private boolean remove(ManagerGroup group, MembershipChange.Remove remove)
      throws IOException, InterruptedException {
    var current = group.peers();
    var next = without(current, remove.id());
    if (next.size() == current.size() && isCommitted(group)) {
      return true;
    }
    if (next.isEmpty()) {
      throw new MembershipException(
          Reason.REFUSED, remove.id() + " is the last manager and cannot be removed");
    }
    if (!remove.id().equals(self)) {
      requireLeading(group);
      awaitStep(group.changeMembers(current, next));
      return false;
    }
    if (isLeading(group)) {
      transferToAny(group);
      return false;
    }
    return leaveViaLeader(group, current, next);
  }

  private boolean leaveViaLeader(
      ManagerGroup group, Collection<RaftPeer> current, Collection<RaftPeer> next)
      throws IOException {
    var leaderId = group.info().getLeaderId();
    var leader = next.stream().filter(one -> one.getId().equals(leaderId)).findFirst();
    if (leader.isEmpty()) {
      lastError = "nobody leads";
      return false;
    }
    var reply = group.changeMembersVia(leader.get(), current, next);
    recordFailure(reply);
    return reply.isSuccess();
  }

  private void transferToAny(ManagerGroup group) throws InterruptedException {
    var others = successors.get();
    if (others.isEmpty()) {
      lastError = "no other manager responds, so none can become the leader";
    }
    for (var other : others) {
      if (!isLeading(group)) {
        return;
      }
      awaitStep(group.transferLeadership(other.id(), TRANSFER_ATTEMPT_MILLIS));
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
      awaitStep(group.transferLeadership(to, TRANSFER_ATTEMPT_MILLIS));
    }
    return false;
  }

  /** Waits for a step. Returns its exception, or null after a success or a timeout. */
  private @Nullable Throwable awaitStep(CompletableFuture<RaftClientReply> pendingReply)
      throws InterruptedException {
    try {
      var reply = pendingReply.get(STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      recordFailure(reply);
      return reply.getException();
    } catch (ExecutionException e) {
      lastError = String.valueOf(e.getCause());
      return e.getCause();
    } catch (TimeoutException e) {
      lastError = "no answer within " + STEP_TIMEOUT_SECONDS + " s";
    }
    return null;
  }

  private void recordFailure(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      lastError = String.valueOf(reply.getException());
      LOG.debug("the group refused a step of a change: {}", lastError);
    }
  }

  /** Whether the latest configuration is committed, and not only known to this member. */
  private static boolean isCommitted(ManagerGroup group) throws IOException {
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
