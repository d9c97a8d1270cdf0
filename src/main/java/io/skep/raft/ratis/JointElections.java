package io.skep.raft.ratis;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;

/**
 * A proxy around Ratis's transport that keeps elections possible during a membership change. If
 * just one member joins or leaves, its vote is not needed (see {@link JointConsensus}), so the
 * proxy grants that vote locally instead of sending the request.
 */
public final class JointElections implements InvocationHandler {
  private final RaftServer server;
  private final GrpcServices transport;

  private JointElections(RaftServer server, GrpcServices transport) {
    this.server = server;
    this.transport = transport;
  }

  static GrpcServices wrap(RaftServer server, GrpcServices transport) {
    return (GrpcServices)
        Proxy.newProxyInstance(
            GrpcServices.class.getClassLoader(),
            new Class<?>[] {GrpcServices.class},
            new JointElections(server, transport));
  }

  /** Returns the server's transport without this proxy. */
  static RaftServerRpc unwrappedRpc(RaftServer server) {
    var rpc = server.getServerRpc();
    return rpc instanceof Proxy && Proxy.getInvocationHandler(rpc) instanceof JointElections wrapper
        ? wrapper.transport
        : rpc;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (arguments != null
        && arguments[0] instanceof RequestVoteRequestProto request
        && isVoteUnnecessary(request)) {
      return voteReply(request, true);
    }
    try {
      return method.invoke(transport, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private boolean isVoteUnnecessary(RequestVoteRequestProto request) throws IOException {
    var header = request.getServerRequest();
    for (var group : server.getGroupIds()) {
      if (group.toByteString().equals(header.getRaftGroupId().getId())) {
        return JointConsensus.of(server.getDivision(group).getRaftConf())
            .changesOnly(RaftPeerId.valueOf(header.getReplyId()));
      }
    }
    return false;
  }

  static RequestVoteReplyProto voteReply(RequestVoteRequestProto request, boolean granted) {
    var header = request.getServerRequest();
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(
            RaftRpcReplyProto.newBuilder()
                .setRequestorId(header.getRequestorId())
                .setReplyId(header.getReplyId())
                .setRaftGroupId(header.getRaftGroupId())
                .setCallId(header.getCallId())
                .setSuccess(granted))
        .setTerm(request.getCandidateTerm())
        .build();
  }
}
