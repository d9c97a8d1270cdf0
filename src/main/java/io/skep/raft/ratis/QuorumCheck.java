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
  private static final long TIMEOUT_MILLIS = 2_000;

  private final RaftServer.Division division;

  /** The latest log appender (Ratis's sender of entries and heartbeats) for each follower. */
  private final Map<RaftPeerId, LogAppender> appenders;

  private final List<PendingCheck> pendingChecks = new ArrayList<>();

  public QuorumCheck(RaftServer.Division division, Map<RaftPeerId, LogAppender> appenders) {
    this.division = division;
    this.appenders = appenders;
  }

  /** A follower's appender when a check began, and the call id of its next message. */
  private record AppenderPosition(LogAppender appender, long nextCallId) {}

  private record PendingCheck(
      long term,
      Map<RaftPeerId, AppenderPosition> positionsAtStart,
      Set<RaftPeerId> confirmedBy,
      CompletableFuture<Long> result) {
    /** Whether no message was sent since this check began, so that a new check can share it. */
    boolean canBeShared(long otherTerm, Map<RaftPeerId, AppenderPosition> positions) {
      return term == otherTerm && positionsAtStart.equals(positions);
    }
  }

  /**
   * Asks the other members to confirm that this one is the leader. Completes, immediately or on a
   * separate thread, with the term in which this member was the leader at some time after this
   * call, with all earlier terms applied; with 0 if it was not, or if that is unknown after two
   * seconds.
   */
  public CompletableFuture<Long> confirm() {
    var info = division.getInfo();
    long term = info.getCurrentTerm();
    return info.isAlive() && info.isLeaderReady()
        ? startCheck(term)
        : CompletableFuture.completedFuture(0L);
  }

  private CompletableFuture<Long> startCheck(long term) {
    if (isMajority(Set.of())) {
      return CompletableFuture.completedFuture(term); // there are no other voters
    }
    PendingCheck check;
    synchronized (this) {
      var positionsAtStart = new HashMap<RaftPeerId, AppenderPosition>();
      appenders.forEach(
          (id, appender) ->
              positionsAtStart.put(id, new AppenderPosition(appender, appender.getCallId())));
      if (!pendingChecks.isEmpty() && pendingChecks.getLast().canBeShared(term, positionsAtStart)) {
        return pendingChecks.getLast().result();
      }
      check = new PendingCheck(term, positionsAtStart, new HashSet<>(), new CompletableFuture<>());
      pendingChecks.add(check);
    }
    var _ =
        check
            .result()
            .completeOnTimeout(0L, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .whenComplete((result, failure) -> forget(check));
    for (var appender : appenders.values()) {
      if (appender instanceof BatchingAppender batching && batching.canBeDelayed()) {
        heartbeatIfLate(appender, check);
      } else {
        appender.triggerHeartbeat();
      }
    }
    return check.result();
  }

  /** Sends a slow follower a heartbeat only if the faster ones have not confirmed in time. */
  private static void heartbeatIfLate(LogAppender slowAppender, PendingCheck check) {
    var _ =
        check
            .result()
            .copy()
            .orTimeout(BatchingAppender.BATCH_INTERVAL_NANOS, TimeUnit.NANOSECONDS)
            .whenComplete(
                (term, timeout) -> {
                  if (timeout != null) {
                    slowAppender.triggerHeartbeat();
                  }
                });
  }

  private synchronized void forget(PendingCheck check) {
    pendingChecks.remove(check);
  }

  void onReply(LogAppender appender, AppendEntriesReplyProto reply) {
    if (reply.getResult() == AppendResult.NOT_LEADER) {
      return;
    }
    var id = appender.getFollowerId();
    var confirmed = new ArrayList<PendingCheck>();
    boolean needsHeartbeat = false;
    synchronized (this) {
      for (var check : pendingChecks) {
        if (check.term() != reply.getTerm() || check.confirmedBy().contains(id)) {
          continue;
        }
        if (!isSentAfterStart(
            appender, reply.getServerReply().getCallId(), check.positionsAtStart().get(id))) {
          needsHeartbeat = true;
        } else if (check.confirmedBy().add(id) && isMajority(check.confirmedBy())) {
          confirmed.add(check);
        }
      }
    }
    confirmed.forEach(
        check -> check.result().completeAsync(check::term, Thread::startVirtualThread));
    if (needsHeartbeat) {
      // This reply belongs to an earlier message. Triggering a heartbeat while that one was being
      // sent may have had no effect, so it is triggered again.
      appender.triggerHeartbeat();
    }
  }

  private boolean isSentAfterStart(
      LogAppender appender, long callId, @Nullable AppenderPosition start) {
    if (start == null || !start.appender().equals(appender)) {
      return appender.equals(
          appenders.get(appender.getFollowerId())); // the appender is newer than the check
    }
    return appender.getCallIdComparator().compare(callId, start.nextCallId()) >= 0;
  }

  private boolean isMajority(Set<RaftPeerId> confirmedBy) {
    var configuration = division.getRaftConf();
    return isMajority(configuration.getCurrentPeers(), confirmedBy)
        && (configuration.getPreviousPeers().isEmpty()
            || isMajority(configuration.getPreviousPeers(), confirmedBy));
  }

  private boolean isMajority(Collection<RaftPeer> peers, Set<RaftPeerId> confirmedBy) {
    long votes =
        peers.stream()
            .map(RaftPeer::getId)
            .filter(id -> id.equals(division.getId()) || confirmedBy.contains(id))
            .count();
    return votes > peers.size() / 2;
  }
}
