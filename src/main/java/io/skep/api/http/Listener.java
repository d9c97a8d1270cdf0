package io.skep.api.http;

import io.skep.api.http.message.SocketDuplex;
import io.skep.model.Principal;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections on one address, each on its own virtual thread. */
final class Listener implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
  private static final int BACKLOG = 1024;
  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final ServerSocketChannel channel;
  private final ListenAddress address;
  private final Closeable closer; // the channel, unless the caller supplied its own action
  private final PeerPrincipal principals = new PeerPrincipal(); // identifies a connection's client

  private Listener(ServerSocketChannel channel, ListenAddress address) {
    this(channel, address, channel);
  }

  Listener(ServerSocketChannel channel, ListenAddress address, Closeable closer) {
    this.closer = closer;
    this.channel = channel;
    this.address = address;
  }

  record Accepted(SocketDuplex duplex, Principal principal) {}

  static Listener open(ListenAddress address) throws IOException {
    return switch (address) {
      case ListenAddress.Unix unix -> unix(unix);
      case ListenAddress.Tcp tcp -> tcp(tcp);
    };
  }

  private static Listener unix(ListenAddress.Unix address) throws IOException {
    SocketFile.prepare(address.path());
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.bind(address.socketAddress(), BACKLOG);
      SocketFile.restrict(address.path());
      return new Listener(channel, address);
    } catch (IOException failed) {
      channel.close();
      throw failed;
    }
  }

  private static Listener tcp(ListenAddress.Tcp address) throws IOException {
    if (!address.host().isLoopbackAddress()) {
      throw new IOException(
          "cannot listen on " + address + ": without TLS only a loopback address is served");
    }
    return openWithoutLoopbackCheck(address);
  }

  static Listener openWithoutLoopbackCheck(ListenAddress.Tcp address) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(address.socketAddress(), BACKLOG);
      int port = ((InetSocketAddress) channel.getLocalAddress()).getPort();
      return new Listener(channel, new ListenAddress.Tcp(address.host(), port));
    } catch (IOException failed) {
      channel.close();
      throw new IOException("cannot listen on " + address + ": " + failed.getMessage(), failed);
    }
  }

  ListenAddress address() {
    return address;
  }

  void start(Consumer<Accepted> handler) {
    Thread.ofVirtual().name("api-accept").start(() -> acceptAll(handler));
  }

  private void acceptAll(Consumer<Accepted> handler) {
    while (channel.isOpen()) {

      try {
        SocketChannel accepted = channel.accept();
        Thread.ofVirtual().name("api-client").start(() -> serve(accepted, handler));
      } catch (IOException failed) {
        if (channel.isOpen()) {
          LOG.warn("accepting on {} failed: {}", address, failed.toString());
          LockSupport.parkNanos(RETRY_DELAY_NANOS);
        }
      }
    }
  }

  private void serve(SocketChannel accepted, Consumer<Accepted> handler) {
    try (accepted) {
      handler.accept(new Accepted(SocketDuplex.of(accepted), principals.of(accepted)));
    } catch (IOException gone) {
      LOG.debug(
          "a client of {} disconnected before its first request: {}", address, gone.toString());
    }
  }

  /** Stops listening, but leaves the file of a unix socket. */
  void stop() {
    try {
      closer.close();
    } catch (IOException failed) {
      LOG.warn("closing {} failed: {}", address, failed.toString());
    }
  }

  @Override
  public void close() {
    stop();
    try {
      if (address instanceof ListenAddress.Unix unix) {
        Files.deleteIfExists(unix.path());
      }
    } catch (IOException failed) {
      LOG.warn("deleting {} failed: {}", address, failed.toString());
    }
  }
}
