package io.skep.agent.network.probe;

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
final class EchoProbe {
  /** Several packets, but no more than the socket buffers of both ends can hold. */
  private static final int TRANSFER_BYTES = 30_000;

  private static final int MAX_CONNECTIONS = 1024;
  private static final int MAX_UDP_PAYLOAD_BYTES = 65_507;
  private static final int IP_UDP_HEADER_BYTES = 28;
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int RESEND_INTERVAL_MILLIS = 250;

  enum EchoedPackets {
    NOTHING,
    ONLY_SMALL,
    ALL
  }

  private EchoProbe() {}

  /** Opens a server socket on a free port, in this thread's network namespace. */
  static NetworkChannel listen(String protocol, String address) throws IOException {
    NetworkChannel channel =
        protocol.equals("tcp")
            ? ServerSocketChannel.open(StandardProtocolFamily.INET)
            : DatagramChannel.open(StandardProtocolFamily.INET);
    return bind(channel, address);
  }

  /** Opens a client socket for {@link #send}, in this thread's network namespace. */
  static NetworkChannel openClient(String protocol, String address) throws IOException {
    return protocol.equals("tcp")
        ? bind(SocketChannel.open(StandardProtocolFamily.INET), address)
        : listen(protocol, address);
  }

  private static NetworkChannel bind(NetworkChannel channel, String address) throws IOException {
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
        for (int served = 0; served < MAX_CONNECTIONS; served++) {
          Socket client = server.accept().socket();
          threads.execute(() -> echo(client));
        }
      } else if (channel instanceof DatagramChannel datagrams) {
        ByteBuffer data = ByteBuffer.allocate(MAX_UDP_PAYLOAD_BYTES);
        while (datagrams.isOpen()) {
          echo(datagrams, datagrams.receive(data.clear()), data.flip());
        }
      }
    } catch (IOException | RejectedExecutionException closed) {
      // The socket was closed, as the network check has ended.
    }
  }

  private static void echo(DatagramChannel channel, SocketAddress to, ByteBuffer data) {
    try {
      channel.send(data, to);
    } catch (IOException refused) {
      // The client sees this as a lost probe.
    }
  }

  private static void echo(Socket client) {
    try (client) {
      client.setSoTimeout(TIMEOUT_MILLIS);
      client.getOutputStream().write(client.getInputStream().readNBytes(1));
      client.getOutputStream().write(client.getInputStream().readNBytes(TRANSFER_BYTES));
    } catch (IOException broken) {
      // The client sees this as a lost probe.
    }
  }

  /** Sends a probe and closes the socket. The MTU sets the size of the large UDP datagram. */
  static EchoedPackets send(NetworkChannel channel, InetSocketAddress to, int mtu) {
    EchoedPackets echoed = EchoedPackets.NOTHING;
    try (channel) {
      if (channel instanceof SocketChannel stream) {
        // Closes on a timer, as a full send buffer would block the write for minutes.
        CompletableFuture.delayedExecutor(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
            .execute(() -> ProbeTransfers.close(stream));
        stream.connect(to);
        exchange(stream.socket(), 1);
        echoed = EchoedPackets.ONLY_SMALL;
        exchange(stream.socket(), TRANSFER_BYTES);
      } else if (channel instanceof DatagramChannel datagrams) {
        exchange(datagrams.socket(), to, 1);
        echoed = EchoedPackets.ONLY_SMALL;
        exchange(
            datagrams.socket(), to, Math.min(mtu - IP_UDP_HEADER_BYTES, MAX_UDP_PAYLOAD_BYTES));
      }
      return EchoedPackets.ALL;
    } catch (IOException lost) {
      return echoed;
    }
  }

  private static void exchange(Socket socket, int size) throws IOException {
    socket.getOutputStream().write(new byte[size]);
    new DataInputStream(socket.getInputStream()).readFully(new byte[size]);
  }

  private static void exchange(DatagramSocket socket, InetSocketAddress to, int size)
      throws IOException {
    socket.setSoTimeout(RESEND_INTERVAL_MILLIS);
    for (int waited = 0; waited < TIMEOUT_MILLIS; waited += RESEND_INTERVAL_MILLIS) {
      DatagramPacket packet = new DatagramPacket(new byte[size], size, to);
      socket.send(packet);
      try {
        socket.receive(packet);
        if (packet.getLength() == size) {
          return;
        }
      } catch (SocketTimeoutException timeout) {
        // Resends, as one packet may be lost by chance.
      }
    }
    throw new SocketTimeoutException();
  }
}
