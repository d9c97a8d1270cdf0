package io.skep.agent.network.dns;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The UDP and TCP sockets of a DNS server at one address. Passes each query to a handler. */
final class NameServerPorts implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(NameServerPorts.class);
  static final int PORT = 53;
  private static final int MAX_UDP_QUERY_BYTES = 4_096;
  private static final int MAX_CONCURRENT_QUERIES = 1_000;

  /** Returns the response to a query, or an empty array for none. */
  interface QueryHandler {
    byte[] answer(byte[] query, InetAddress from, boolean overTcp)
        throws InterruptedException, IOException;
  }

  private final DatagramSocket udp;
  private final ServerSocket tcp;
  private final Executor threads;
  private final QueryHandler handler;
  private final Semaphore queryPermits = new Semaphore(MAX_CONCURRENT_QUERIES);

  private NameServerPorts(
      DatagramSocket udp, ServerSocket tcp, Executor threads, QueryHandler handler) {
    this.udp = udp;
    this.tcp = tcp;
    this.threads = threads;
    this.handler = handler;
  }

  /** Binds port 53 and serves. Throws if the port is taken or the host lacks the address. */
  static NameServerPorts open(String address, Executor threads, QueryHandler handler)
      throws IOException {
    InetSocketAddress socketAddress = new InetSocketAddress(address, PORT);
    try {
      NameServerPorts ports = bind(socketAddress, threads, handler);
      ports.serve();
      return ports;
    } catch (IOException e) {
      throw new IOException(
          "no names for containers: port 53 at %s: %s (another name server on this host must not"
                  .formatted(address, e.getMessage())
              + " listen on all addresses)",
          e);
    }
  }

  /** Binds the sockets in this thread's network namespace. Queries queue until {@link #serve}. */
  static NameServerPorts bind(
      InetSocketAddress socketAddress, Executor threads, QueryHandler handler) throws IOException {
    NameServerPorts ports =
        new NameServerPorts(new DatagramSocket(null), new ServerSocket(), threads, handler);
    try {
      // When the daemon starts or stops, a stand-in DNS process briefly shares the ports with it.
      ports.udp.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      ports.udp.bind(socketAddress);
      ports.tcp.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      ports.tcp.bind(socketAddress);
      return ports;
    } catch (IOException e) {
      ports.close();
      throw e;
    }
  }

  void serve() {
    threads.execute(this::receive);
    threads.execute(this::accept);
  }

  private void receive() {
    while (!udp.isClosed()) {
      DatagramPacket packet =
          new DatagramPacket(new byte[MAX_UDP_QUERY_BYTES], MAX_UDP_QUERY_BYTES);
      try {
        udp.receive(packet);
        queryPermits.acquire();
        threads.execute(() -> answer(packet));
      } catch (IOException e) {
        if (!udp.isClosed()) {
          LOG.warn("name server: {}", e.toString());
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void answer(DatagramPacket packet) {
    try {
      byte[] query = Arrays.copyOf(packet.getData(), packet.getLength());
      byte[] answer = handler.answer(query, packet.getAddress(), false);
      if (answer.length > 0) {
        udp.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException e) {
      LOG.debug("name server: no answer to {}", packet.getAddress(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queryPermits.release();
    }
  }

  private void accept() {
    while (!tcp.isClosed()) {
      try {
        Socket client = tcp.accept();
        queryPermits.acquire();
        threads.execute(() -> serveTcpClient(client));
      } catch (IOException e) {
        if (!tcp.isClosed()) {
          LOG.warn("name server: {}", e.toString());
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void serveTcpClient(Socket client) {
    try (client) {
      client.setSoTimeout(Upstream.TIMEOUT_MILLIS);
      DataInputStream input = new DataInputStream(client.getInputStream());
      DataOutputStream output = new DataOutputStream(client.getOutputStream());
      for (int lengthHighByte = input.read(); lengthHighByte >= 0; lengthHighByte = input.read()) {
        byte[] query = new byte[lengthHighByte << 8 | input.readUnsignedByte()];
        input.readFully(query);
        byte[] answer = handler.answer(query, client.getInetAddress(), true);
        output.write(Upstream.withLengthPrefix(answer));
        output.flush();
      }
    } catch (IOException e) {
      LOG.debug("name server: a client over TCP is gone", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queryPermits.release();
    }
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
