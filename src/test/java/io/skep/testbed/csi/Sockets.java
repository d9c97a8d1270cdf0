package io.skep.testbed.csi;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Serves gRPC on one unix socket for each host, which is how a call's host is known. */
final class Sockets implements AutoCloseable {

  /** A caller's timer may run out a little before that of the server. */
  private static final long DEADLINE_SLACK_MILLIS = 250;

  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1, Thread.ofPlatform().daemon().name("csi-driver").factory(), NioIoHandler.newFactory());
  private final Map<String, Server> servers = new ConcurrentHashMap<>();
  private final Path folder;
  private final Reception reception;

  Sockets(Path folder, Reception reception) {
    this.folder = folder;
    this.reception = reception;
  }

  static MethodDescriptor<Message, Message> descriptor(Rpc rpc) {
    return MethodDescriptor.newBuilder(new Marshaller(), new Marshaller())
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(rpc.fullName())
        .build();
  }

  /** Returns the socket of a host, and opens it at the first time. */
  Path open(String host) {
    Path socket = folder.resolve(host + ".sock");
    servers.computeIfAbsent(host, _ -> start(host, socket));
    return socket;
  }

  private Server start(String host, Path socket) {
    Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
    for (Rpc rpc : Rpc.values()) {
      services
          .computeIfAbsent("csi.v1." + rpc.side(), ServerServiceDefinition::builder)
          .addMethod(
              descriptor(rpc),
              ServerCalls.asyncUnaryCall((request, reply) -> answer(host, rpc, request, reply)));
    }
    List<ServerServiceDefinition> all =
        services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
    try {
      return NettyServerBuilder.forAddress(UnixDomainSocketAddress.of(socket))
          .channelType(NioServerDomainSocketChannel.class)
          .bossEventLoopGroup(loop)
          .workerEventLoopGroup(loop)
          .withChildOption(ChannelOption.SO_KEEPALIVE, null)
          .addServices(all)
          .build()
          .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void answer(String host, Rpc rpc, Message request, StreamObserver<Message> reply) {
    Context context = Context.current();
    try {
      reply.onNext(reception.answer(Call.of(host, rpc, request), () -> isAbandoned(context)));
      reply.onCompleted();
    } catch (StatusRuntimeException e) {
      reply.onError(e);
    } catch (RuntimeException e) {
      reply.onError(Status.INTERNAL.withDescription(e.toString()).asRuntimeException());
    }
  }

  private static boolean isAbandoned(Context context) {
    Deadline deadline = context.getDeadline();
    return context.isCancelled()
        || (deadline != null
            && deadline.timeRemaining(TimeUnit.MILLISECONDS) < DEADLINE_SLACK_MILLIS);
  }

  @Override
  public void close() {
    servers.values().forEach(Server::shutdownNow);
    try {
      for (Server server : servers.values()) {
        server.awaitTermination(10, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private static final class Marshaller implements MethodDescriptor.Marshaller<Message> {
    @Override
    public InputStream stream(Message message) {
      return message.fields().toByteString().newInput();
    }

    @Override
    public Message parse(InputStream stream) {
      try {
        return Message.parse(ByteString.readFrom(stream));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
