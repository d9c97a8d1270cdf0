package io.skep.raft.ratis;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC interceptor that lets a joining Raft member vote, but not become a candidate, until the
 * configuration in its own log includes it.
 *
 * <p>The other members may count it as a voter before then, and need its vote if the leader fails.
 * Unmodified Ratis would either refuse to vote, or shut down at the election timeout.
 */
public final class JoiningMember implements ServerInterceptor {
  private final AtomicLong commitIndex = new AtomicLong(-1);
  private volatile @Nullable MemberLifeCycle joining;

  /** Sets the local member. Must be called before its port opens. */
  public void setMember(RaftServer.Division member) {
    joining = new MemberLifeCycle(member);
  }

  /** Starts a waiting member as a follower if its log already includes it, as after a restart. */
  public void startIfAdded() {
    var member = waitingMember();
    if (member != null) {
      member.startIfAdded();
    }
  }

  /** Returns the member while it waits to be added, and null afterwards. */
  private @Nullable MemberLifeCycle waitingMember() {
    var member = joining;
    if (member != null && !member.isWaiting()) {
      joining = null;
    }
    return joining;
  }

  /** Tracks the commit index, and flags requests as initializing until the member is included. */
  private AppendEntriesRequestProto onAppendEntries(AppendEntriesRequestProto request) {
    var member = waitingMember();
    if (member == null) {
      return request;
    }
    for (var info : request.getCommitInfosList()) {
      commitIndex.accumulateAndGet(info.getCommitIndex(), Math::max);
    }
    return member.isInConfiguration() ? request : request.toBuilder().setInitializing(true).build();
  }

  private void onRequestVote(RequestVoteRequestProto request, Runnable handler) {
    var member = waitingMember();
    // Ratis refuses to vote unless run as a voter. A candidate that lacks committed entries gets no
    // vote, because it may be counting on an earlier membership of this node.
    if (member == null || request.getCandidateLastEntry().getIndex() < commitIndex.get()) {
      handler.run();
    } else {
      member.startIfAdded();
      member.runAsVoter(handler);
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private @Nullable RequestVoteRequestProto voteRequest;

      @Override
      @SuppressWarnings("unchecked") // the message keeps its type
      public void onMessage(Q message) {
        if (message instanceof RequestVoteRequestProto request) {
          voteRequest = request;
        } else if (message instanceof StartLeaderElectionRequestProto) {
          startIfAdded();
        }
        super.onMessage(
            message instanceof AppendEntriesRequestProto entries
                ? (Q) onAppendEntries(entries)
                : message);
      }

      // gRPC runs the handler of a unary call here, not in onMessage.
      @Override
      public void onHalfClose() {
        if (voteRequest == null) {
          super.onHalfClose();
        } else {
          onRequestVote(voteRequest, super::onHalfClose);
        }
      }
    };
  }
}
