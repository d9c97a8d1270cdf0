package io.skep.agent.network;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The client and server of an echo probe, which sends a small and then a full-sized packet. */
final class Echoes {
  /** Several packets, but no more than the socket buffers of both ends can hold. */
  private static final int TRANSFER = 30_000;

  private static final int MOST_CONNECTIONS = 1024;
  private static final int LARGEST = 65_507;
  private static final int IP_AND_UDP = 28;
  private static final int LIMIT_MILLIS = 5_000;
  private static final int AGAIN_MILLIS = 250;

  /** Which packets were echoed. */
  enum Outcome {
    NOTHING,
    SMALL,
    ALL
  }

  private Echoes() {}

  /** Opens a server socket on a free port, in this thread's network namespace. */
  static NetworkChannel listen(String protocol, String address) throws IOException {
    NetworkChannel channel =
        protocol.equals("tcp")
            ? ServerSocketChannel.open(StandardProtocolFamily.INET)
            : DatagramChannel.open(StandardProtocolFamily.INET);
    return bound(channel, address);
  }

  /** Opens a client socket for {@link #send}, in this thread's network namespace. */
  static NetworkChannel client(String protocol, String address) throws IOException {
    return protocol.equals("tcp")
        ? bound(SocketChannel.open(StandardProtocolFamily.INET), address)
        : listen(protocol, address);
  }

  private static NetworkChannel bound(NetworkChannel channel, String address) throws IOException {
    try {
      return channel.bind(new InetSocketAddress(InetAddress.ofLiteral(address), 0));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Echoes on a socket from {@link #listen} until the socket is closed. */
  static void serve(NetworkChannel channel, Executor threads) {
    try {
      if (channel instanceof ServerSocketChannel server) {
        for (int served = 0; served < MOST_CONNECTIONS; served++) {
          Socket client = server.accept().socket();
          threads.execute(() -> answer(client));
        }
      } else if (channel instanceof DatagramChannel datagrams) {
        ByteBuffer data = ByteBuffer.allocate(LARGEST);
        while (datagrams.isOpen()) {
          answer(datagrams, datagrams.receive(data.clear()), data.flip());
        }
      }
    } catch (IOException | RejectedExecutionException closed) {
      // The check has ended.
    }
  }

  private static void answer(DatagramChannel channel, SocketAddress to, ByteBuffer data) {
    try {
      channel.send(data, to);
    } catch (IOException refused) {
      // The client sees this as a lost probe.
    }
  }

  private static void answer(Socket client) {
    try (client) {
      client.setSoTimeout(LIMIT_MILLIS);
      client.getOutputStream().write(client.getInputStream().readNBytes(1));
      client.getOutputStream().write(client.getInputStream().readNBytes(TRANSFER));
    } catch (IOException broken) {
      // The client sees this as a lost probe.
    }
  }

  /** Sends a probe and closes the socket. The MTU sets the size of the large UDP datagram. */
  static Outcome send(NetworkChannel channel, InetSocketAddress to, int mtu) {
    Outcome reached = Outcome.NOTHING;
    try (channel) {
      if (channel instanceof SocketChannel stream) {
        // Closes on a timer, as a full send buffer would block the write for minutes.
        CompletableFuture.delayedExecutor(LIMIT_MILLIS, TimeUnit.MILLISECONDS)
            .execute(() -> ProbeTransfers.close(stream));
        stream.connect(to);
        exchange(stream.socket(), 1);
        reached = Outcome.SMALL;
        exchange(stream.socket(), TRANSFER);
      } else if (channel instanceof DatagramChannel datagrams) {
        exchange(datagrams.socket(), to, 1);
        reached = Outcome.SMALL;
        exchange(datagrams.socket(), to, Math.min(mtu - IP_AND_UDP, LARGEST));
      }
      return Outcome.ALL;
    } catch (IOException lost) {
      return reached;
    }
  }

  private static void exchange(Socket socket, int size) throws IOException {
    socket.getOutputStream().write(new byte[size]);
    new DataInputStream(socket.getInputStream()).readFully(new byte[size]);
  }

  private static void exchange(DatagramSocket socket, InetSocketAddress to, int size)
      throws IOException {
    socket.setSoTimeout(AGAIN_MILLIS);
    for (int waited = 0; waited < LIMIT_MILLIS; waited += AGAIN_MILLIS) {
      DatagramPacket packet = new DatagramPacket(new byte[size], size, to);
      socket.send(packet);
      try {
        socket.receive(packet);
        if (packet.getLength() == size) {
          return;
        }
      } catch (SocketTimeoutException again) {
        // Resends, as one packet may be lost by chance.
      }
    }
    throw new SocketTimeoutException();
  }
}
