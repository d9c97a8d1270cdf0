package io.skep.raft.ratis;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Confirms that a majority still follows this Raft leader, which it must know before it serves a
 * linearizable read.
 *
 * <p>A follower confirms by replying to any message that was sent after the check began. This does
 * not depend on clocks, so it is correct even if a process was suspended: a leader that has a
 * majority after the check began cannot have been replaced before. A time-based lease would not be
 * safe, because followers of Ratis vote for a candidate with a higher term even if they have just
 * heard from their leader, and {@link LeaderFailureDetector} does not wait for a timeout at all.
 *
 * <p>Ratis has its own check for linearizable reads. But version 3.3 skips it if an earlier one
 * succeeded and nothing was committed since, so a leader that was disconnected would continue to
 * serve reads.
 */
public final class QuorumCheck {
  private static final long LIMIT_MILLIS = 2_000;

  private final RaftServer.Division division;

  /** The latest log appender for each follower. */
  private final Map<RaftPeerId, LogAppender> senders;

  private final List<PendingCheck> open = new ArrayList<>();

  public QuorumCheck(RaftServer.Division division, Map<RaftPeerId, LogAppender> senders) {
    this.division = division;
    this.senders = senders;
  }

  /** A follower's appender when a check began, and the call id of its next message. */
  private record Sent(LogAppender by, long next) {}

  private record PendingCheck(
      long term, Map<RaftPeerId, Sent> before, Set<RaftPeerId> yes, CompletableFuture<Long> told) {
    /** Whether no message was sent since this check began, so that a new check can share it. */
    boolean isTheSameAs(long otherTerm, Map<RaftPeerId, Sent> now) {
      return term == otherTerm && before.equals(now);
    }
  }

  /**
   * Asks the other members to confirm that this one is the leader.
   *
   * @return the term in which this member was the leader, with all earlier terms applied, at some
   *     time after this call; 0 if it was not, or if that is not known after two seconds. Completes
   *     immediately or on a separate thread
   */
  public CompletableFuture<Long> confirm() {
    var info = division.getInfo();
    long term = info.getCurrentTerm();
    return info.isAlive() && info.isLeaderReady()
        ? ask(term)
        : CompletableFuture.completedFuture(0L);
  }

  private CompletableFuture<Long> ask(long term) {
    if (isMajority(Set.of())) {
      return CompletableFuture.completedFuture(term); // there are no other voters
    }
    PendingCheck question;
    synchronized (this) {
      var before = new HashMap<RaftPeerId, Sent>();
      senders.forEach((id, by) -> before.put(id, new Sent(by, by.getCallId())));
      if (!open.isEmpty() && open.getLast().isTheSameAs(term, before)) {
        return open.getLast().told();
      }
      question = new PendingCheck(term, before, new HashSet<>(), new CompletableFuture<>());
      open.add(question);
    }
    var _ =
        question
            .told()
            .completeOnTimeout(0L, LIMIT_MILLIS, TimeUnit.MILLISECONDS)
            .whenComplete((told, failure) -> forget(question));
    for (var sender : senders.values()) {
      if (sender instanceof ThriftyAppender thrifty && thrifty.isSpare()) {
        askLater(sender, question);
      } else {
        sender.triggerHeartbeat();
      }
    }
    return question.told();
  }

  /** Sends a slow follower a heartbeat only if the faster ones have not confirmed in time. */
  private static void askLater(LogAppender spare, PendingCheck question) {
    var _ =
        question
            .told()
            .copy()
            .orTimeout(ThriftyAppender.BATCH_NANOS, TimeUnit.NANOSECONDS)
            .whenComplete(
                (term, late) -> {
                  if (late != null) {
                    spare.triggerHeartbeat();
                  }
                });
  }

  private synchronized void forget(PendingCheck question) {
    open.remove(question);
  }

  /** Handles a follower's reply to this member as the leader. */
  void heard(LogAppender by, AppendEntriesReplyProto reply) {
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      return;
    }
    var id = by.getFollowerId();
    var agreed = new ArrayList<PendingCheck>();
    boolean askAgain = false;
    synchronized (this) {
      for (var question : open) {
        if (question.term() != reply.getTerm() || question.yes().contains(id)) {
          continue;
        }
        if (!isLater(by, reply.getServerReply().getCallId(), question.before().get(id))) {
          askAgain = true;
        } else if (question.yes().add(id) && isMajority(question.yes())) {
          agreed.add(question);
        }
      }
    }
    agreed.forEach(
        question -> question.told().completeAsync(question::term, Thread::startVirtualThread));
    if (askAgain) {
      // This reply belongs to an earlier message. Triggering a heartbeat while that one was being
      // sent may have had no effect, so it is triggered again.
      by.triggerHeartbeat();
    }
  }

  private boolean isLater(LogAppender by, long number, @Nullable Sent before) {
    if (before == null || !before.by().equals(by)) {
      return by.equals(senders.get(by.getFollowerId())); // the appender is newer than the check
    }
    return by.getCallIdComparator().compare(number, before.next()) >= 0;
  }

  private boolean isMajority(Set<RaftPeerId> yes) {
    var now = division.getRaftConf();
    return isMajority(now.getCurrentPeers(), yes)
        && (now.getPreviousPeers().isEmpty() || isMajority(now.getPreviousPeers(), yes));
  }

  private boolean isMajority(Collection<RaftPeer> peers, Set<RaftPeerId> yes) {
    long agree =
        peers.stream()
            .map(RaftPeer::getId)
            .filter(id -> id.equals(division.getId()) || yes.contains(id))
            .count();
    return agree > peers.size() / 2;
  }
}
