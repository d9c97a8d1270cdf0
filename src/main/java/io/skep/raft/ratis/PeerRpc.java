package io.skep.raft.ratis;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's gRPC transport, with access to the log appenders that send to the followers.
 *
 * <p>A follower learns the commit index with the next entry or heartbeat. To make this faster,
 * Ratis can write each commit index to the log, but then every member has to write and sync another
 * entry. Instead, the leader sends an extra heartbeat, see {@link Appenders#sendCommitIndex}.
 *
 * <p>Ratis creates this class by its name, so the constructor must be public.
 */
public final class PeerRpc implements RpcType {
  public static final RpcType TYPE = new PeerRpc();
  private static final String APPENDERS_KEY = "skep.senders";

  public PeerRpc() {}

  @Override
  public String name() {
    return PeerRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters);
  }

  /** The log appenders of a leader; empty for a lone member that has opened no Raft port. */
  public static final class Appenders {
    private final Map<RaftPeerId, LogAppender> byFollower = new ConcurrentHashMap<>();
    private volatile @Nullable QuorumCheck quorumCheck; // confirms leadership for reads

    /** Creates an instance and puts it into the parameters, where the transport finds it. */
    public static Appenders of(Parameters parameters) {
      var appenders = new Appenders();
      parameters.put(APPENDERS_KEY, appenders, Appenders.class);
      return appenders;
    }

    /** The latest appender for each follower, including those of earlier terms. */
    public Map<RaftPeerId, LogAppender> byFollower() {
      return byFollower;
    }

    public void setQuorumCheck(QuorumCheck check) {
      quorumCheck = check;
    }

    private void onReply(LogAppender source, AppendEntriesReplyProto reply) {
      if (source instanceof BatchingAppender batching) {
        batching.onReply(reply);
      }
      var check = quorumCheck;
      if (check != null) {
        check.onReply(source, reply);
      }
    }

    /** Sends one follower everything that is committed, without the batching delay. */
    public void sendCommittedNow(String follower) {
      if (byFollower.get(RaftPeerId.valueOf(follower)) instanceof BatchingAppender appender
          && appender.isRunning()) {
        appender.sendCommittedNow();
      }
    }

    public boolean isEmpty() {
      return byFollower.isEmpty();
    }

    /**
     * Makes the leader check whether members that are being added still respond. Ratis checks this
     * only when it is idle: with continuous writes it would wait for a dead member forever, and
     * could make no other membership change.
     */
    public void checkJoiningMembers() {
      for (var appender : byFollower.values()) {
        var leader = appender.getLeaderState();
        if (appender.isRunning() && leader.isFollowerBootstrapping(appender.getFollower())) {
          leader.onFollowerSuccessAppendEntries(appender.getFollower());
        }
      }
    }

    /**
     * Stops the appenders of removed members. A leader that was elected during a removal retains
     * the member's appender, which would conflict with a new one if the member were added again.
     */
    public void stopRemovedMembers() {
      for (var appender : byFollower.values()) {
        var leader = appender.getLeaderState();
        if (appender.isRunning()
            && !leader.isFollowerBootstrapping(appender.getFollower())
            && appender.getServer().getRaftConf().getPeer(appender.getFollowerId()) == null) {
          leader.restart(appender); // Only stops the appender of a non-member.
        }
      }
    }

    /** Triggers a heartbeat to each follower that lacks the commit index; false if none does. */
    public boolean sendCommitIndex() {
      boolean sent = false;
      for (var appender : byFollower.values()) {
        if (appender.isRunning()
            && appender.getFollower().getCommitIndex()
                < appender.getRaftLog().getLastCommittedIndex()) {
          appender.triggerHeartbeat();
          sent = true;
        }
      }
      return sent;
    }
  }

  private static final class Factory extends GrpcFactory {
    private final Appenders appenders;

    /** Null for a lone member that has opened no Raft port. */
    private final @Nullable PeerTls tls;

    Factory(Parameters parameters) {
      super(parameters);
      this.appenders = parameters.getNonNull(APPENDERS_KEY, Appenders.class);
      this.tls = parameters.get(PeerTls.PARAMETER_KEY, PeerTls.class);
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      return JointElections.wrap( // Keeps elections possible during a membership change.
          server, tls == null ? super.newRaftServerRpc(server) : tls.services(server));
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      var observed = new ObservedLeader(state, appenders::onReply);
      var appender = new BatchingAppender(server, observed, follower, appenders.byFollower);
      appenders.byFollower.put(follower.getId(), appender);
      return appender;
    }
  }
}
