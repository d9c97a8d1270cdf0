package io.skep.external.csi.grpc;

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
import io.skep.external.csi.DriverException;
import io.skep.external.csi.DriverPaths;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A short-lived gRPC channel to a CSI driver's unix socket. All calls share one deadline. */
final class DriverChannel implements AutoCloseable {

  /** Uses the JDK's NIO sockets, so that no native library has to be unpacked. */
  private static final EventLoopGroup EVENT_LOOP =
      new MultiThreadIoEventLoopGroup(
          1, Thread.ofPlatform().daemon().name("skep-csi").factory(), NioIoHandler.newFactory());

  private static final int MAX_RESPONSE_BYTES = 64 * 1024;

  private static final MethodDescriptor.Marshaller<ByteString> BYTES_MARSHALLER =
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

  private final DriverPaths driverPaths;
  private final long deadlineNanos;
  private final ManagedChannel channel;

  DriverChannel(DriverPaths driverPaths, long deadlineNanos) {
    this.driverPaths = driverPaths;
    this.deadlineNanos = deadlineNanos;
    this.channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(driverPaths.socket()))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(EVENT_LOOP)
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .usePlaintext()
            .directExecutor()
            .disableRetry()
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .build();
  }

  Message call(String method, Message request) {
    return call(method, request, Status.Code.OK);
  }

  /** Calls a method such as "Node/NodeGetInfo"; {@code ignoredCode} gives an empty response. */
  Message call(String method, Message request, Status.Code ignoredCode) {
    MethodDescriptor<ByteString, ByteString> descriptor =
        MethodDescriptor.newBuilder(BYTES_MARSHALLER, BYTES_MARSHALLER)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("csi.v1." + method)
            .build();
    CallOptions options =
        CallOptions.DEFAULT.withDeadline(
            Deadline.after(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
    try {
      return Message.parse(
          ClientCalls.blockingUnaryCall(
              channel, descriptor, options, request.fields().toByteString()));
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == ignoredCode) {
        return Message.EMPTY;
      }
      throw new DriverException(
          errorMessage(method.substring(method.indexOf('/') + 1), e.getStatus()));
    }
  }

  private String errorMessage(String method, Status status) {
    String driver = "driver " + driverPaths.name();
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return driver + " has not finished " + method + " in time";
    }
    Throwable cause = status.getCause();
    if (status.getCode() == Status.Code.UNAVAILABLE && cause != null) {
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      return driver + " does not answer at " + driverPaths.socket() + ": " + cause.getMessage();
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
