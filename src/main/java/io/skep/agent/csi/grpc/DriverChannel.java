package io.skep.agent.csi.grpc;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.stub.ClientCalls;
import io.skep.agent.csi.DriverException;
import io.skep.agent.csi.DriverPlace;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A short-lived gRPC channel to a CSI driver's unix socket. All calls share one deadline. */
final class DriverChannel implements AutoCloseable {

  /** Uses the JDK's NIO sockets, so that no native library has to be unpacked. */
  private static final EventLoopGroup LOOP =
      new MultiThreadIoEventLoopGroup(
          1, Thread.ofPlatform().daemon().name("skep-csi").factory(), NioIoHandler.newFactory());

  private static final int LARGEST_ANSWER = 64 * 1024;

  private static final MethodDescriptor.Marshaller<ByteString> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
          return message.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
          try {
            return ByteString.readFrom(stream);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      };

  private final DriverPlace place;
  private final long deadline;
  private final ManagedChannel channel;

  DriverChannel(DriverPlace place, long deadline) {
    this.place = place;
    this.deadline = deadline;
    this.channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(place.socket()))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(LOOP)
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .usePlaintext()
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(LARGEST_ANSWER)
            .build();
  }

  /** Calls a method such as {@code Node/NodeGetInfo}. */
  Message call(String method, Message request) {
    return call(method, request, Status.Code.OK);
  }

  /** Calls a method, and treats the status {@code ignoredCode} as an empty response. */
  Message call(String method, Message request, Status.Code harmless) {
    MethodDescriptor<ByteString, ByteString> descriptor =
        MethodDescriptor.newBuilder(BYTES, BYTES)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("csi.v1." + method)
            .build();
    CallOptions options =
        CallOptions.DEFAULT.withDeadline(
            Deadline.after(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    try {
      return Message.parse(
          ClientCalls.blockingUnaryCall(
              channel, descriptor, options, request.fields().toByteString()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == harmless) {
        return Message.EMPTY;
      }
      throw new DriverException(words(method.substring(method.indexOf('/') + 1), e.getStatus()));
    }
  }

  private String words(String method, Status status) {
    String driver = "driver " + place.name();
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return driver + " has not finished " + method + " in time";
    }
    Throwable cause = status.getCause();
    if (status.getCode() == Status.Code.UNAVAILABLE && cause != null) {
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      return driver + " does not answer at " + place.socket() + ": " + cause.getMessage();
    }
    return "%s refused %s (%s): %s"
        .formatted(
            driver,
            method,
            status.getCode(),
            Objects.requireNonNullElse(status.getDescription(), "no reason given"));
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
