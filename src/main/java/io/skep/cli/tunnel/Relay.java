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
  private static final int PIECE = 64 << 10;

  /** An upstream connection: its streams, how to half-close it, and how to close it. */
  record Peer(InputStream in, OutputStream out, Closeable endOutput, Closeable end) {
    static Peer of(Process process) {
      OutputStream out = process.getOutputStream();
      return new Peer(process.getInputStream(), out, out, process::destroy);
    }
  }

  interface Starter {
    Peer start() throws IOException;
  }

  private Relay() {}

  /** Listens on the address until the returned channel is closed. */
  static ServerSocketChannel listen(SocketAddress address, Starter starter) throws IOException {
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
    Thread.ofPlatform().daemon().start(() -> accept(server, starter));
    return server;
  }

  private static void accept(ServerSocketChannel server, Starter starter) {
    try (server) {
      while (server.isOpen()) {
        SocketChannel client = server.accept();
        Thread.ofPlatform().daemon().start(() -> serve(client, starter));
      }
    } catch (IOException _) {
      // The channel was closed.
    }
  }

  private static void serve(SocketChannel client, Starter starter) {
    try (client) {
      Peer peer = starter.start();
      Thread.ofPlatform().daemon().start(() -> send(client, peer));
      try (Closeable _ = peer.end()) {
        InputStream in = peer.in();
        byte[] piece = new byte[PIECE];
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
          ByteBuffer rest = ByteBuffer.wrap(piece, 0, count);
          while (rest.hasRemaining()) {
            client.write(rest);
          }
        }
      }
    } catch (IOException _) {
      // The client sees its connection close, and reports the failure.
    }
  }

  /** Copies client to peer, then only half-closes, as the client may still await a response. */
  private static void send(SocketChannel client, Peer peer) {
    try (Closeable _ = peer.endOutput()) {
      OutputStream out = peer.out();
      byte[] piece = new byte[PIECE];
      ByteBuffer buffer = ByteBuffer.wrap(piece);
      while (client.read(buffer.clear()) >= 0) {
        out.write(piece, 0, buffer.position());
        out.flush();
      }
    } catch (IOException _) {
      // The thread for the other direction closes the connection.
    }
  }
}
