package io.skep.cli.tunnel;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** A proxy that relays each connection to a local socket over its own upstream connection. */
final class Relay {
  private static final int BUFFER_BYTES = 64 << 10;

  /** An upstream connection: its streams, how to half-close it, and how to close it. */
  record Upstream(InputStream in, OutputStream out, Closeable outputCloser, Closeable closer) {
    static Upstream of(Process process) {
      OutputStream out = process.getOutputStream();
      return new Upstream(process.getInputStream(), out, out, process::destroy);
    }
  }

  interface Connector {
    Upstream connect() throws IOException;
  }

  private Relay() {}

  /** Listens on the address until the returned channel is closed. */
  static ServerSocketChannel listen(SocketAddress address, Connector connector) throws IOException {
    ServerSocketChannel server =
        ServerSocketChannel.open(
            address instanceof UnixDomainSocketAddress
                ? StandardProtocolFamily.UNIX
                : StandardProtocolFamily.INET);
    try {
      server.bind(address);
    } catch (IOException e) {
      server.close();
      throw new IOException("cannot listen on " + address + ": " + e.getMessage(), e);
    }
    Thread.ofPlatform().daemon().start(() -> accept(server, connector));
    return server;
  }

  private static void accept(ServerSocketChannel server, Connector connector) {
    try (server) {
      while (server.isOpen()) {
        SocketChannel client = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(client, connector));
      }
    } catch (IOException _) {
      // The channel was closed.
    }
  }

  private static void serve(SocketChannel client, Connector connector) {
    try (client) {
      Upstream upstream = connector.connect();
      Thread.ofPlatform().daemon().start(() -> send(client, upstream));
      try (Closeable _ = upstream.closer()) {
        InputStream in = upstream.in();
        byte[] bytes = new byte[BUFFER_BYTES];
        for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
          ByteBuffer rest = ByteBuffer.wrap(bytes, 0, count);
          while (rest.hasRemaining()) {
            client.write(rest);
          }
        }
      }
    } catch (IOException _) {
      // The client sees its connection close, and reports the failure.
    }
  }

  /** Copies the client's data upstream, then only half-closes, as a response may be pending. */
  private static void send(SocketChannel client, Upstream upstream) {
    try (Closeable _ = upstream.outputCloser()) {
      OutputStream out = upstream.out();
      byte[] bytes = new byte[BUFFER_BYTES];
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      while (client.read(buffer.clear()) >= 0) {
        out.write(bytes, 0, buffer.position());
        out.flush();
      }
    } catch (IOException _) {
      // The thread for the other direction closes the connection.
    }
  }
}
