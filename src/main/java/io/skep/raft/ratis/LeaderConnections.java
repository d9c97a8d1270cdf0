package io.skep.raft.ratis;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the gRPC connections from the Raft leader to this member. Also intercepts the probes with
 * which another member's {@link LeaderFailureDetector} asks whether this one has lost the leader
 * too. A probe is a specially marked vote request.
 */
public final class LeaderConnections extends ServerTransportFilter implements ServerInterceptor {
  private static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("skep-line");

  private final Set<Connection> openConnections = ConcurrentHashMap.newKeySet();
  private final AtomicLong changeCount = new AtomicLong();
  private volatile @Nullable Handler handler;

  /** Handles closed connections and probes. May be called on gRPC threads. */
  interface Handler {
    void onLeaderDisconnected();

    /** Returns the reply to a probe; null if the leader's state cannot be checked. */
    @Nullable RequestVoteReplyProto answerProbe(RequestVoteRequestProto request);

    /** Whether the request is a probe, and not a real vote request from Ratis. */
    boolean isProbe(RequestVoteRequestProto request);
  }

  /** An incoming connection. Its leader is set when entries or a heartbeat arrive on it. */
  private static final class Connection {
    volatile @Nullable RaftPeerId leader;
  }

  public void setHandler(Handler currentHandler) {
    handler = currentHandler;
  }

  /** How many connections from other members were opened or closed so far. */
  long changeCount() {
    return changeCount.get();
  }

  /** Whether a connection is open on which the given leader has sent entries or heartbeats. */
  boolean isOpenFrom(RaftPeerId leader) {
    return openConnections.stream().anyMatch(connection -> leader.equals(connection.leader));
  }

  @Override
  public Attributes transportReady(Attributes attributes) {
    var connection = new Connection();
    openConnections.add(connection);
    changeCount.incrementAndGet();
    return attributes.toBuilder().set(CONNECTION, connection).build();
  }

  @Override
  public void transportTerminated(@Nullable Attributes attributes) {
    changeCount.incrementAndGet();
    var connection = attributes == null ? null : attributes.get(CONNECTION);
    if (connection != null
        && openConnections.remove(connection)
        && connection.leader != null
        && handler != null) {
      handler.onLeaderDisconnected();
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new LeaderListener<>(call, next.startCall(call, headers));
  }

  private final class LeaderListener<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, R> call;
    private boolean isProbe;

    LeaderListener(ServerCall<Q, R> call, ServerCall.Listener<Q> delegate) {
      super(delegate);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (message instanceof AppendEntriesRequestProto entries) {
        recordLeader(entries);
      }
      var currentHandler = handler;
      if (currentHandler != null
          && message instanceof RequestVoteRequestProto vote
          && currentHandler.isProbe(vote)) {
        isProbe = true;
        Thread.startVirtualThread(() -> answerProbe(currentHandler, vote));
      } else {
        super.onMessage(message);
      }
    }

    private void recordLeader(AppendEntriesRequestProto entries) {
      var connection = call.getAttributes().get(CONNECTION);
      if (connection != null && connection.leader == null) {
        connection.leader = RaftPeerId.valueOf(entries.getServerRequest().getRequestorId());
      }
    }

    @SuppressWarnings("unchecked") // the reply's type follows from the request's
    private void answerProbe(Handler currentHandler, RequestVoteRequestProto vote) {
      var reply = currentHandler.answerProbe(vote);
      call.sendHeaders(new Metadata());
      if (reply == null) {
        call.close(Status.UNAVAILABLE, new Metadata());
      } else {
        call.sendMessage((R) reply);
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public void onHalfClose() {
      if (!isProbe) {
        super.onHalfClose();
      }
    }
  }
}
