package io.skep.raft.ratis;

import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * A Ratis log appender that batches the entries for a follower while faster followers form a
 * majority without it (see {@link FollowerProgress}), because a message and its fsync cost far more
 * than one more entry in the message. To Raft, this looks like a slower link.
 */
final class BatchingAppender extends GrpcLogAppender {
  /** The minimum time between two batches, and so the delay of a write if a fast follower fails. */
  static final long BATCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** How long batching stays off after the follower forwarded a request, since more may come. */
  private static final long CLIENT_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<RaftPeerId, LogAppender> appenders;
  private final StickySignal signal = new StickySignal("appender"); // never loses a wake-up
  private volatile long sentAtNanos = System.nanoTime() - BATCH_INTERVAL_NANOS;
  private volatile long clientWaitingAt = System.nanoTime() - CLIENT_WAIT_NANOS;
  private volatile long matchIndex = -1;
  private volatile long matchedAtNanos;
  private volatile boolean isWithholdingEntries;

  BatchingAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      Map<RaftPeerId, LogAppender> appenders) {
    super(server, state, follower);
    this.appenders = appenders;
  }

  void onReply(AppendEntriesReplyProto reply) {
    updateMatchIndexIfCaughtUp(reply);
    long match = getFollower().getMatchIndex();
    if (match != matchIndex) {
      matchedAtNanos = System.nanoTime();
      matchIndex = match;
    }
  }

  /**
   * Sets the match index of a joining member that already has the whole log. Ratis updates that
   * index only from replies to entries. A member that got all entries in an earlier attempt to join
   * is sent none, and would not be added before the next write.
   */
  private void updateMatchIndexIfCaughtUp(AppendEntriesReplyProto reply) {
    var follower = getFollower();
    long committed = reply.getFollowerCommit();
    if (getLeaderState().isFollowerBootstrapping(follower)
        && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
        && committed + 1 == follower.getNextIndex()
        && committed + 1 == getRaftLog().getNextIndex()) {
      follower.updateMatchIndex(committed);
    }
  }

  /** Sends everything committed immediately, because a client of the follower is waiting. */
  void sendCommittedNow() {
    clientWaitingAt = System.nanoTime();
    if (super.hasAppendEntries()) {
      notifyLogAppender(); // The entries also carry the commit index.
    } else if (getFollower().getCommitIndex() < getRaftLog().getLastCommittedIndex()) {
      triggerHeartbeat();
    }
  }

  private FollowerProgress progress(long now) {
    return new FollowerProgress(
        now - clientWaitingAt < CLIENT_WAIT_NANOS, matchIndex, matchedAtNanos);
  }

  @Override
  public StickySignal getEventAwaitForSignal() {
    return signal;
  }

  /** Whether faster followers form a majority, so that entries for this one can be batched. */
  boolean canBeDelayed() {
    long now = System.nanoTime();
    var group = getServer().getRaftConf();
    if (group.getPeer(getFollowerId()) == null || !group.getPreviousPeers().isEmpty()) {
      return false;
    }
    var voters = group.getCurrentPeers();
    var others = new ArrayList<FollowerProgress>();
    for (var voter : voters) {
      if (appenders.get(voter.getId()) instanceof BatchingAppender other
          && !other.equals(this)
          && other.isRunning()) {
        others.add(other.progress(now));
      }
    }
    return progress(now).canBeDelayed(others, voters.size());
  }

  @Override
  public boolean hasAppendEntries() {
    return super.hasAppendEntries()
        && (System.nanoTime() - sentAtNanos >= BATCH_INTERVAL_NANOS
            || !(isWithholdingEntries || canBeDelayed()));
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    if (!heartbeat && getHeartbeatWaitTimeMs() > 0 && !hasAppendEntries()) {
      return null;
    }
    var request = super.newAppendEntriesRequest(callId, heartbeat);
    if (request != null && request.getEntriesCount() > 0) {
      sentAtNanos = System.nanoTime();
      var sendable = request.getEntriesList().stream().takeWhile(this::maySend).toList();
      isWithholdingEntries = sendable.size() < request.getEntriesCount();
      if (isWithholdingEntries) {
        return request.toBuilder().clearEntries().addAllEntries(sendable).build();
      }
    }
    return request;
  }

  /** False for a configuration entry that would end a leaving member's vote while it is needed. */
  private boolean maySend(LogEntryProto entry) {
    return !entry.hasConfigurationEntry()
        || entry.getIndex() <= getRaftLog().getLastCommittedIndex()
        || !JointConsensus.of(entry.getConfigurationEntry())
            .isTooEarlyFor(
                getFollowerId(), member -> lastIndexStoredBy(member) >= entry.getIndex());
  }

  private long lastIndexStoredBy(RaftPeerId member) {
    if (member.equals(getServer().getId())) {
      return getRaftLog().getFlushIndex();
    }
    var appender = appenders.get(member);
    return appender != null && appender.isRunning() ? appender.getFollower().getMatchIndex() : -1;
  }

  @Override
  public GrpcServicesImpl getServerRpc() {
    return (GrpcServicesImpl) JointElections.unwrappedRpc(getServer().getRaftServer());
  }

  @Override
  public long getWaitTimeMs() {
    long remainingNanos = sentAtNanos + BATCH_INTERVAL_NANOS - System.nanoTime();
    long defaultMillis = super.getWaitTimeMs();
    return remainingNanos > 0
        ? Math.min(defaultMillis, TimeUnit.NANOSECONDS.toMillis(remainingNanos) + 1)
        : defaultMillis;
  }
}
