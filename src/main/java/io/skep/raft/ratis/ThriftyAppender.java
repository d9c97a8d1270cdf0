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
 * majority without it (see {@link Standing}), because a message and its fsync cost far more than
 * one more entry in the message. To Raft, this looks like a slower link.
 */
final class ThriftyAppender extends GrpcLogAppender {
  /** The minimum time between two batches, and so a write's delay if a fast follower fails. */
  static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /** How long batching stays off after the follower forwarded a request, since more may come. */
  private static final long AWAITED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Map<RaftPeerId, LogAppender> all;
  private final KeptSignal signal = new KeptSignal("appender");
  private volatile long sentAt = System.nanoTime() - BATCH_NANOS;
  private volatile long awaitedAt = System.nanoTime() - AWAITED_NANOS;
  private volatile long stored = -1;
  private volatile long storedAt;
  private volatile boolean withholds;

  ThriftyAppender(
      RaftServer.Division server,
      LeaderState state,
      FollowerInfo follower,
      Map<RaftPeerId, LogAppender> all) {
    super(server, state, follower);
    this.all = all;
  }

  /** Records the follower's progress after a reply. */
  void heard(AppendEntriesReplyProto reply) {
    noteWholeLog(reply);
    long match = getFollower().getMatchIndex();
    if (match != stored) {
      storedAt = System.nanoTime();
      stored = match;
    }
  }

  /**
   * Sets the match index of a joining member that already has the whole log. Ratis updates that
   * index only from replies to entries. A member that got all entries in an earlier attempt to join
   * is sent none, and would not be added before the next write.
   */
  private void noteWholeLog(AppendEntriesReplyProto reply) {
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
  void hurry() {
    awaitedAt = System.nanoTime();
    if (super.hasAppendEntries()) {
      notifyLogAppender(); // The entries also carry the commit index.
    } else if (getFollower().getCommitIndex() < getRaftLog().getLastCommittedIndex()) {
      triggerHeartbeat();
    }
  }

  private Standing standing(long now) {
    return new Standing(now - awaitedAt < AWAITED_NANOS, stored, storedAt);
  }

  @Override
  public KeptSignal getEventAwaitForSignal() {
    return signal;
  }

  /** Whether faster followers form a majority, so that entries for this one can be batched. */
  boolean isSpare() {
    long now = System.nanoTime();
    var group = getServer().getRaftConf();
    if (group.getPeer(getFollowerId()) == null || !group.getPreviousPeers().isEmpty()) {
      return false;
    }
    var voters = group.getCurrentPeers();
    var others = new ArrayList<Standing>();
    for (var voter : voters) {
      if (all.get(voter.getId()) instanceof ThriftyAppender other
          && !other.equals(this)
          && other.isRunning()) {
        others.add(other.standing(now));
      }
    }
    return standing(now).isSpare(others, voters.size());
  }

  @Override
  public boolean hasAppendEntries() {
    return super.hasAppendEntries()
        && (System.nanoTime() - sentAt >= BATCH_NANOS || !(withholds || isSpare()));
  }

  @Override
  public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
      throws RaftLogIOException {
    if (!heartbeat && getHeartbeatWaitTimeMs() > 0 && !hasAppendEntries()) {
      return null;
    }
    var request = super.newAppendEntriesRequest(callId, heartbeat);
    if (request != null && request.getEntriesCount() > 0) {
      sentAt = System.nanoTime();
      var due = request.getEntriesList().stream().takeWhile(this::isDue).toList();
      withholds = due.size() < request.getEntriesCount();
      if (withholds) {
        return request.toBuilder().clearEntries().addAllEntries(due).build();
      }
    }
    return request;
  }

  /** False for a configuration entry that would stop a leaving member from voting too early. */
  private boolean isDue(LogEntryProto entry) {
    return !entry.hasConfigurationEntry()
        || entry.getIndex() <= getRaftLog().getLastCommittedIndex()
        || !JointConsensus.of(entry.getConfigurationEntry())
            .isTooEarlyFor(getFollowerId(), member -> storedBy(member) >= entry.getIndex());
  }

  private long storedBy(RaftPeerId member) {
    if (member.equals(getServer().getId())) {
      return getRaftLog().getFlushIndex();
    }
    var sender = all.get(member);
    return sender != null && sender.isRunning() ? sender.getFollower().getMatchIndex() : -1;
  }

  @Override
  public GrpcServicesImpl getServerRpc() {
    return (GrpcServicesImpl) JointElections.unwrap(getServer().getRaftServer());
  }

  @Override
  public long getWaitTimeMs() {
    long left = sentAt + BATCH_NANOS - System.nanoTime();
    long usual = super.getWaitTimeMs();
    return left > 0 ? Math.min(usual, TimeUnit.NANOSECONDS.toMillis(left) + 1) : usual;
  }
}
