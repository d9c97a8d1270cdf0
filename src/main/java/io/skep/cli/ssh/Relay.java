package io.skep.cli.ssh;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Joins each connection to a local socket to the input and output of a process of its own. */
final class Relay {
  private static final int PIECE = 64 << 10;

  /** Starts the process for one connection. */
  interface Starter {
    Process start() throws IOException;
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
      Process process = starter.start();
      Thread.ofPlatform().daemon().start(() -> send(client, process));
      try (InputStream in = process.getInputStream()) {
        byte[] piece = new byte[PIECE];
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
          ByteBuffer rest = ByteBuffer.wrap(piece, 0, count);
          while (rest.hasRemaining()) {
            client.write(rest);
          }
        }
      } finally {
        process.destroy();
      }
    } catch (IOException _) {
      // The client sees that its connection has ended, and reports that.
    }
  }

  /** The end of the client's bytes is passed on alone, since it may still wait for an answer. */
  private static void send(SocketChannel client, Process process) {
    try (OutputStream out = process.getOutputStream()) {
      byte[] piece = new byte[PIECE];
      ByteBuffer buffer = ByteBuffer.wrap(piece);
      while (client.read(buffer.clear()) >= 0) {
        out.write(piece, 0, buffer.position());
        out.flush();
      }
    } catch (IOException _) {
      // The other direction ends the connection.
    }
  }
}
