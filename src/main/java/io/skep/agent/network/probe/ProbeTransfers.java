package io.skep.agent.network.probe;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * TCP transfers that are long enough to use the network card's segmentation offload. Some cards get
 * that wrong inside VXLAN, although small packets pass.
 */
final class ProbeTransfers {
  private static final int TRANSFER_BYTES = 200_000;
  private static final int TIMEOUT_MILLIS = 2_000;

  private ProbeTransfers() {}

  /** Replies to each transfer with its length, until the server socket is closed. */
  static void serve(ServerSocketChannel server, Executor threads) {
    try {
      while (true) {
        SocketChannel client = server.accept();
        threads.execute(() -> answer(client));
      }
    } catch (IOException closed) {
      // The probes have ended.
    }
  }

  private static void answer(SocketChannel client) {
    try (client;
        InputStream in = Channels.newInputStream(client);
        DataOutputStream out = new DataOutputStream(Channels.newOutputStream(client))) {
      out.writeLong(in.transferTo(OutputStream.nullOutputStream()));
    } catch (IOException broken) {
      // The sender sees this as a failed transfer.
    }
  }

  /** Sends a transfer, and returns whether all of it arrived in time. */
  static boolean succeeds(SocketChannel client, InetSocketAddress to) {
    // Closes on a timer, as a full send buffer would block the write for minutes.
    Executor afterTimeout =
        CompletableFuture.delayedExecutor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    afterTimeout.execute(() -> close(client));
    try (client;
        Socket socket = client.socket()) {
      socket.connect(to, TIMEOUT_MILLIS);
      socket.getOutputStream().write(new byte[TRANSFER_BYTES]);
      socket.shutdownOutput();
      return new DataInputStream(socket.getInputStream()).readLong() == TRANSFER_BYTES;
    } catch (IOException e) {
      return false;
    }
  }

  static void close(SocketChannel client) {
    try {
      client.close();
    } catch (IOException e) {
      // The socket is being discarded anyway.
    }
  }
}
