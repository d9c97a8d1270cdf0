package io.skep.raft.ratis;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a connection open to every other Raft member, also on followers.
 *
 * <p>In Raft, only the leader sends messages to the others. When it fails, the remaining members
 * first have to connect to each other to vote. The TLS handshake of a cold JVM takes a third of a
 * second, which is longer than an election timeout. To avoid that, each member pings the others
 * with a vote request for a group that does not exist, which they reject without any effect. Pings
 * are frequent for a while after members or connections have changed, and rare otherwise.
 */
public final class PeerConnections {
  private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);
  private static final ByteString NO_GROUP = ByteString.copyFrom(new byte[16]);
  private static final long FAST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long SLOW_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long FAST_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final Executor VIRTUAL_THREADS = Thread::startVirtualThread;

  private final RaftServer server;
  private final Set<RaftPeerId> pendingPings = ConcurrentHashMap.newKeySet();
  private final LeaderConnections incoming;
  private Object lastState = "";
  private long changedAt;
  private long pingedAt = System.nanoTime() - FAST_INTERVAL_NANOS;

  public PeerConnections(RaftServer server, LeaderConnections incoming) {
    this.server = server;
    this.incoming = incoming;
  }

  /** Sends the pings if they are due, without blocking. Can be called often, by one thread. */
  public void pingIfDue(Collection<RaftPeer> members) {
    long now = System.nanoTime();
    var state = List.of(Set.copyOf(members), incoming.changeCount());
    if (!state.equals(lastState)) {
      lastState = state;
      changedAt = now;
    }
    if (now - pingedAt
        >= (now - changedAt < FAST_PERIOD_NANOS ? FAST_INTERVAL_NANOS : SLOW_INTERVAL_NANOS)) {
      pingedAt = now;
      ping(members);
    }
  }

  private void ping(Iterable<RaftPeer> members) {
    for (var peer : members) {
      if (!peer.getId().equals(server.getId()) && pendingPings.add(peer.getId())) {
        VIRTUAL_THREADS.execute(() -> ping(peer.getId()));
      }
    }
  }

  private void ping(RaftPeerId peer) {
    try {
      var _ = server.getServerRpc().requestVote(pingRequest(peer));
    } catch (IOException | RuntimeException refused) {
      LOG.trace("{} is connected to {}", server.getId(), peer, refused);
    } finally {
      pendingPings.remove(peer);
    }
  }

  private RequestVoteRequestProto pingRequest(RaftPeerId peer) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(server.getId().toByteString())
                .setReplyId(peer.toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(NO_GROUP)))
        .setPreVote(true)
        .build();
  }
}
