package io.skep.raft.ratis;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A gRPC interceptor that refuses certain requests of other Raft members before Ratis sees them.
 *
 * @param mayLead whether this member accepts a leadership transfer. Each new term makes all members
 *     allocate a log segment, so managers with full disks must not pass the leadership around.
 * @param mayAppend whether this member accepts a leader's entries or heartbeat
 */
public record RequestGuard(BooleanSupplier mayLead, Predicate<AppendEntriesRequestProto> mayAppend)
    implements ServerInterceptor {
  private static final String TRANSFER_METHOD =
      RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName();

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (TRANSFER_METHOD.equals(call.getMethodDescriptor().getFullMethodName())
        && !mayLead.getAsBoolean()) {
      call.close(Status.RESOURCE_EXHAUSTED.withDescription("its disk is full"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(Q message) {
        // A refused message gets no reply: the member is about to stop, which ends the call.
        if (!(message instanceof AppendEntriesRequestProto entries) || mayAppend.test(entries)) {
          super.onMessage(message);
        }
      }
    };
  }
}
