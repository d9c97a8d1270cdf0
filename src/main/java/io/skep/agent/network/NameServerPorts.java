package io.skep.agent.network;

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
  private static final int LARGEST = 4_096;
  private static final int MOST_QUERIES = 1_000;

  /** Returns the response to a query, or an empty array for none. */
  interface Answerer {
    byte[] answer(byte[] query, InetAddress from, boolean overTcp)
        throws InterruptedException, IOException;
  }

  private final DatagramSocket udp;
  private final ServerSocket tcp;
  private final Executor threads;
  private final Answerer answerer;
  private final Semaphore queries = new Semaphore(MOST_QUERIES);

  private NameServerPorts(
      DatagramSocket udp, ServerSocket tcp, Executor threads, Answerer answerer) {
    this.udp = udp;
    this.tcp = tcp;
    this.threads = threads;
    this.answerer = answerer;
  }

  /**
   * Binds port 53 at an address, and starts to serve.
   *
   * @throws IOException if another program has the port, or the host does not have the address
   */
  static NameServerPorts open(String address, Executor threads, Answerer answerer)
      throws IOException {
    InetSocketAddress at = new InetSocketAddress(address, PORT);
    try {
      NameServerPorts ports = bind(at, threads, answerer);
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
  static NameServerPorts bind(InetSocketAddress at, Executor threads, Answerer answerer)
      throws IOException {
    NameServerPorts ports =
        new NameServerPorts(new DatagramSocket(null), new ServerSocket(), threads, answerer);
    try {
      // The daemon and the process that serves DNS in its absence share the ports at a handover.
      ports.udp.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      ports.udp.bind(at);
      ports.tcp.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      ports.tcp.bind(at);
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
      DatagramPacket packet = new DatagramPacket(new byte[LARGEST], LARGEST);
      try {
        udp.receive(packet);
        queries.acquire();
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
      byte[] answer = answerer.answer(query, packet.getAddress(), false);
      if (answer.length > 0) {
        udp.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException e) {
      LOG.debug("name server: no answer to {}", packet.getAddress(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queries.release();
    }
  }

  private void accept() {
    while (!tcp.isClosed()) {
      try {
        Socket client = tcp.accept();
        queries.acquire();
        threads.execute(() -> converse(client));
      } catch (IOException e) {
        if (!tcp.isClosed()) {
          LOG.warn("name server: {}", e.toString());
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void converse(Socket client) {
    try (client) {
      client.setSoTimeout(Upstream.LIMIT_MILLIS);
      DataInputStream input = new DataInputStream(client.getInputStream());
      DataOutputStream output = new DataOutputStream(client.getOutputStream());
      for (int high = input.read(); high >= 0; high = input.read()) {
        byte[] query = new byte[high << 8 | input.readUnsignedByte()];
        input.readFully(query);
        byte[] answer = answerer.answer(query, client.getInetAddress(), true);
        output.write(Upstream.framed(answer));
        output.flush();
      }
    } catch (IOException e) {
      LOG.debug("name server: a client over TCP is gone", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queries.release();
    }
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
