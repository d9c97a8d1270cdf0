package io.skep.raft.ratis;

import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Declines a transfer of the leadership to a member that could not write. Each new term makes all
 * members allocate a new file, so managers with full disks must not pass the leadership around.
 */
final class TransferRefusal implements ServerInterceptor {
  private static final String TRANSFER =
      RaftServerProtocolServiceGrpc.getStartLeaderElectionMethod().getFullMethodName();

  private final BooleanSupplier mayLead;

  TransferRefusal(BooleanSupplier mayLead) {
    this.mayLead = mayLead;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (TRANSFER.equals(call.getMethodDescriptor().getFullMethodName())
        && !mayLead.getAsBoolean()) {
      call.close(Status.RESOURCE_EXHAUSTED.withDescription("its disk is full"), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return next.startCall(call, headers);
  }
}
