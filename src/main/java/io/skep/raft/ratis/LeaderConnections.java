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

  private final Set<Connection> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable Follower follower;

  /** Handles closed connections and probes. May be called on gRPC threads. */
  interface Follower {
    /** Called when a connection from the leader was closed. */
    void ended();

    /** Returns the reply to a probe; null if the leader's state cannot be checked. */
    @Nullable RequestVoteReplyProto answer(RequestVoteRequestProto request);

    /** Whether the request is a probe, and not a real vote request from Ratis. */
    boolean isAsked(RequestVoteRequestProto request);
  }

  /** An incoming connection. Its leader is set when entries or a heartbeat arrive on it. */
  private static final class Connection {
    volatile @Nullable RaftPeerId leader;
  }

  public void tell(Follower whom) {
    follower = whom;
  }

  /** How many connections from other members were opened or closed so far. */
  long changes() {
    return changes.get();
  }

  /** Whether a connection is open on which the given leader has sent entries or heartbeats. */
  boolean isOpenFrom(RaftPeerId leader) {
    return open.stream().anyMatch(line -> leader.equals(line.leader));
  }

  @Override
  public Attributes transportReady(Attributes connection) {
    var line = new Connection();
    open.add(line);
    changes.incrementAndGet();
    return connection.toBuilder().set(CONNECTION, line).build();
  }

  @Override
  public void transportTerminated(@Nullable Attributes connection) {
    changes.incrementAndGet();
    var line = connection == null ? null : connection.get(CONNECTION);
    if (line != null && open.remove(line) && line.leader != null && follower != null) {
      follower.ended();
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new LeaderListener<>(call, next.startCall(call, headers));
  }

  private final class LeaderListener<Q, R> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, R> call;
    private boolean asked;

    LeaderListener(ServerCall<Q, R> call, ServerCall.Listener<Q> rest) {
      super(rest);
      this.call = call;
    }

    @Override
    public void onMessage(Q message) {
      if (message instanceof AppendEntriesRequestProto entries) {
        led(entries);
      }
      var whom = follower;
      if (whom != null && message instanceof RequestVoteRequestProto vote && whom.isAsked(vote)) {
        asked = true;
        Thread.startVirtualThread(() -> answer(whom, vote));
      } else {
        super.onMessage(message);
      }
    }

    private void led(AppendEntriesRequestProto entries) {
      var line = call.getAttributes().get(CONNECTION);
      if (line != null && line.leader == null) {
        line.leader = RaftPeerId.valueOf(entries.getServerRequest().getRequestorId());
      }
    }

    @SuppressWarnings("unchecked") // the reply's type follows from the request's
    private void answer(Follower whom, RequestVoteRequestProto vote) {
      var reply = whom.answer(vote);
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
      if (!asked) {
        super.onHalfClose();
      }
    }
  }
}
