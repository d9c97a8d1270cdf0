package io.skep.daemon;

import static io.skep.testbed.Wait.await;

import io.skep.ca.Credentials;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.PrototypeMarshaller;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/** Tries the Ratis services on the managers' port, with given credentials. */
public final class RaftKnocking implements AutoCloseable {
  private final @Nullable Credentials who;
  private final ManagedChannel channel;

  /** Creates a client with these credentials, or with none. */
  public RaftKnocking(InetSocketAddress port, @Nullable Credentials who) {
    this.who = who;
    GrpcTlsConfig.Builder tls = GrpcTlsConfig.newBuilder();
    tls.setTrustManager(new Knocking.Anybody()).setSslProvider(SslProvider.JDK);
    if (who != null) {
      tls.setKeyManager(who.keyManager()).setMutualTls(true);
    }
    this.channel =
        NettyChannelBuilder.forAddress(port)
            .sslContext(GrpcUtil.buildSslContextForClient(tls.build()))
            .build();
  }

  /**
   * Returns 403, {@link Knocking#SHUT} or {@link Knocking#IN}; {@code IN} is independent of the
   * outcome of the request.
   */
  public <Q, R> String ask(MethodDescriptor<Q, R> method) {
    Answer<R> answer = new Answer<>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(answer, new Metadata());
    call.request(1);
    call.sendMessage(message(method));
    call.halfClose();
    return await(answer.said);
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /**
   * Creates a message for an unknown group, so that it has no effect. Its sender is this client, if
   * it contains one.
   */
  private <Q> Q message(MethodDescriptor<Q, ?> method) {
    Q empty = ((PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype();
    Message.Builder message = ((Message) empty).newBuilderForType();
    FieldDescriptor sender = message.getDescriptorForType().findFieldByName("serverRequest");
    if (sender != null && who != null) {
      String name = who.identity().node().value();
      message.setField(
          sender,
          RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(name)).build());
    }
    @SuppressWarnings("unchecked") // a builder creates the type of its prototype
    Q made = (Q) message.build();
    return made;
  }

  private static final class Answer<R> extends ClientCall.Listener<R> {
    final CompletableFuture<String> said = new CompletableFuture<>();

    @Override
    public void onMessage(R message) {
      said.complete(Knocking.IN);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      said.complete(
          switch (status.getCode()) {
            case PERMISSION_DENIED -> "403";
            case UNAVAILABLE -> Knocking.SHUT;
            default -> Knocking.IN;
          });
    }
  }
}
