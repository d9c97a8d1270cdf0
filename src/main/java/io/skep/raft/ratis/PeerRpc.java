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
 * entry. Instead, the leader sends an extra heartbeat, see {@link Senders#tell}.
 *
 * <p>Ratis creates this class by its name, so the constructor must be public.
 */
public final class PeerRpc implements RpcType {
  public static final RpcType TYPE = new PeerRpc();
  private static final String SENDERS = "skep.senders";

  /** Called by Ratis. */
  public PeerRpc() {}

  @Override
  public String name() {
    return PeerRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters);
  }

  /** The log appenders of a leader; empty for a member without a port. */
  public static final class Senders {
    private final Map<RaftPeerId, LogAppender> all = new ConcurrentHashMap<>();
    private volatile @Nullable QuorumCheck quorumCheck;

    /** Creates an instance and puts it into the parameters, where the transport finds it. */
    public static Senders of(Parameters parameters) {
      var senders = new Senders();
      parameters.put(SENDERS, senders, Senders.class);
      return senders;
    }

    /** The latest appender for each follower, including those of earlier terms. */
    public Map<RaftPeerId, LogAppender> all() {
      return all;
    }

    /** Sets the check that gets the replies of the followers. */
    public void tell(QuorumCheck check) {
      quorumCheck = check;
    }

    private void heard(LogAppender by, AppendEntriesReplyProto reply) {
      if (by instanceof ThriftyAppender thrifty) {
        thrifty.heard(reply);
      }
      var check = quorumCheck;
      if (check != null) {
        check.heard(by, reply);
      }
    }

    /** Sends one follower everything that is committed, without the batching delay. */
    public void hurry(String follower) {
      if (all.get(RaftPeerId.valueOf(follower)) instanceof ThriftyAppender sender
          && sender.isRunning()) {
        sender.hurry();
      }
    }

    public boolean isEmpty() {
      return all.isEmpty();
    }

    /**
     * Makes the leader check whether members that are being added still respond. Ratis checks this
     * only when it is idle: with continuous writes it would wait for a dead member forever, and
     * could make no other membership change.
     */
    public void pressNewcomers() {
      for (var sender : all.values()) {
        var leader = sender.getLeaderState();
        if (sender.isRunning() && leader.isFollowerBootstrapping(sender.getFollower())) {
          leader.onFollowerSuccessAppendEntries(sender.getFollower());
        }
      }
    }

    /**
     * Stops the appenders of removed members. A leader that was elected during a removal retains
     * the member's appender, which would conflict with a new one if the member were added again.
     */
    public void dropFormerMembers() {
      for (var sender : all.values()) {
        var leader = sender.getLeaderState();
        if (sender.isRunning()
            && !leader.isFollowerBootstrapping(sender.getFollower())
            && sender.getServer().getRaftConf().getPeer(sender.getFollowerId()) == null) {
          leader.restart(sender); // Only stops the appender of a non-member.
        }
      }
    }

    /** Triggers a heartbeat to each follower that lacks the commit index; false if none does. */
    public boolean tell() {
      boolean told = false;
      for (var sender : all.values()) {
        if (sender.isRunning()
            && sender.getFollower().getCommitIndex()
                < sender.getRaftLog().getLastCommittedIndex()) {
          sender.triggerHeartbeat();
          told = true;
        }
      }
      return told;
    }
  }

  private static final class Factory extends GrpcFactory {
    private final Senders senders;

    /** Null for a member without a port. */
    private final @Nullable PeerTls tls;

    Factory(Parameters parameters) {
      super(parameters);
      this.senders = parameters.getNonNull(SENDERS, Senders.class);
      this.tls = parameters.get(PeerTls.KEY, PeerTls.class);
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      return JointElections.wrap(
          server, tls == null ? super.newRaftServerRpc(server) : tls.services(server));
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      var overheard = new ObservedLeader(state, senders::heard);
      var sender = new ThriftyAppender(server, overheard, follower, senders.all);
      senders.all.put(follower.getId(), sender);
      return sender;
    }
  }
}
