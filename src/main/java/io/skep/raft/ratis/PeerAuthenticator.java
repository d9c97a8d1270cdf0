package io.skep.raft.ratis;

import io.skep.raft.TransportSecurity;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Accepts gRPC messages only from current managers, and only with their own id as the sender. The
 * TLS handshake checks a peer once, but connections are long-lived, so each message is checked
 * again.
 *
 * <p>Besides Raft's own messages, members may only request a membership change: a leader that
 * leaves asks its successor to remove it. Ratis alone would also let members write to the log,
 * remove another member's group and delete its directory.
 */
final class PeerAuthenticator implements ServerInterceptor {
  private final String selfId;
  private final TransportSecurity.Peers peers;

  PeerAuthenticator(String selfId, TransportSecurity.Peers peers) {
    this.selfId = selfId;
    this.peers = peers;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String member = authenticatedMember(call);
    if (member == null || !isAllowed(call.getMethodDescriptor()) || !peers.isAuthorized(member)) {
      call.close(Status.PERMISSION_DENIED, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return new AuthenticatingListener<>(call, member, next.startCall(call, headers));
  }

  private static boolean isAllowed(MethodDescriptor<?, ?> method) {
    return RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(method.getServiceName())
        || AdminProtocolServiceGrpc.getSetConfigurationMethod()
            .getFullMethodName()
            .equals(method.getFullMethodName());
  }

  private @Nullable String authenticatedMember(ServerCall<?, ?> call) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    try {
      return session != null
              && session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? peers.memberId(certificate)
          : null;
    } catch (SSLPeerUnverifiedException unverified) {
      return null;
    }
  }

  private final class AuthenticatingListener<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final String member;
    private boolean refused;

    AuthenticatingListener(ServerCall<Q, ?> call, String member, ServerCall.Listener<Q> delegate) {
      super(delegate);
      this.call = call;
      this.member = member;
    }

    @Override
    public void onMessage(Q message) {
      if (!refused
          && peers.isAuthorized(member)
          && isSentBy(member, message)
          && isAddressedTo(selfId, message)) {
        super.onMessage(message);
      } else if (!refused) {
        refused = true;
        call.close(Status.PERMISSION_DENIED, new Metadata());
      }
    }

    @Override
    public void onHalfClose() {
      if (!refused) {
        super.onHalfClose();
      }
    }
  }

  /** Whether a message's sender id is the authenticated member. Ratis does not check that. */
  static boolean isSentBy(String member, Object message) {
    RaftRpcRequestProto request = header(message);
    return request == null || request.getRequestorId().toStringUtf8().equals(member);
  }

  /**
   * Whether a message is addressed to this member, or to nobody. A member that has taken over
   * another's IP address must not respond in its place, or it would count twice for a majority.
   */
  static boolean isAddressedTo(String selfId, Object message) {
    RaftRpcRequestProto request = header(message);
    String recipient = request == null ? "" : request.getReplyId().toStringUtf8();
    return recipient.isEmpty() || recipient.equals(selfId);
  }

  private static @Nullable RaftRpcRequestProto header(Object message) {
    return switch (message) {
      case AppendEntriesRequestProto it -> it.getServerRequest();
      case RequestVoteRequestProto it -> it.getServerRequest();
      case InstallSnapshotRequestProto it -> it.getServerRequest();
      case StartLeaderElectionRequestProto it -> it.getServerRequest();
      case ReadIndexRequestProto it -> it.getServerRequest();
      default -> null;
    };
  }
}
