package io.skep.testbed.csi;

import static io.skep.testbed.csi.Message.EMPTY;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.grpc.stub.ClientCalls;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Plays the orchestrator on one host, for the tests of the driver itself. */
final class Caller implements AutoCloseable {

  /** What an orchestrator remembers of a volume. */
  record Disk(String id, Access.Mode mode, Map<String, String> context) {}

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ManagedChannel channel;
  private final String host;
  private final String base;
  private Map<String, String> publishContext = Map.of();

  /** The staging and target paths are below {@code base}. */
  Caller(String host, Path socket, String base) {
    this.host = host;
    this.base = base;
    this.channel =
        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket))
            .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
            .eventLoopGroup(loop)
            .withOption(ChannelOption.SO_KEEPALIVE, null)
            .overrideAuthority("localhost")
            .usePlaintext()
            .build();
  }

  static Message creation(String name, Access.Mode mode) {
    return EMPTY.with(1, name).with(3, capability(mode));
  }

  Message call(Rpc rpc, Message request) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(channel, Sockets.descriptor(rpc), options, request);
  }

  Future<Message> begin(Rpc rpc, Message request) {
    return ClientCalls.futureUnaryCall(
        channel.newCall(Sockets.descriptor(rpc), CallOptions.DEFAULT), request);
  }

  Disk create(String name, Access.Mode mode) {
    Message volume = call(Rpc.CREATE, creation(name, mode)).message(1);
    return new Disk(volume.text(2), mode, volume.map(3));
  }

  Message attachment(Disk disk) {
    return onNode(disk).with(3, capability(disk.mode())).with(6, disk.context());
  }

  void attach(Disk disk) {
    publishContext = call(Rpc.ATTACH, attachment(disk)).map(1);
  }

  void stage(Disk disk) {
    call(Rpc.STAGE, mounting(disk).with(4, capability(disk.mode())).with(6, disk.context()));
  }

  void publish(Disk disk, boolean readOnly) {
    Message request = mounting(disk).with(4, target(disk)).with(5, capability(disk.mode()));
    call(Rpc.PUBLISH, request.with(6, readOnly ? 1 : 0).with(8, disk.context()));
  }

  void bringUp(Disk disk, boolean readOnly) {
    attach(disk);
    stage(disk);
    publish(disk, readOnly);
  }

  void unpublish(Disk disk) {
    call(Rpc.UNPUBLISH, EMPTY.with(1, disk.id()).with(2, target(disk)));
  }

  void unstage(Disk disk) {
    call(Rpc.UNSTAGE, EMPTY.with(1, disk.id()).with(2, staging(disk)));
  }

  void detach(Disk disk) {
    call(Rpc.DETACH, onNode(disk));
  }

  void delete(Disk disk) {
    call(Rpc.DELETE, EMPTY.with(1, disk.id()));
  }

  String target(Disk disk) {
    return base + "/published/" + disk.id();
  }

  private String staging(Disk disk) {
    return base + "/staged/" + disk.id();
  }

  private Message onNode(Disk disk) {
    return EMPTY.with(1, disk.id()).with(2, TestDriver.nodeId(host));
  }

  private Message mounting(Disk disk) {
    return EMPTY.with(1, disk.id()).with(2, publishContext).with(3, staging(disk));
  }

  private static Message capability(Access.Mode mode) {
    return EMPTY.with(2, EMPTY.with(1, "ext4")).with(3, EMPTY.with(1, number(mode)));
  }

  @SuppressWarnings("EnumOrdinal") // the modes are declared in the order of their numbers
  private static int number(Access.Mode mode) {
    return mode.ordinal();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    try {
      channel.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
