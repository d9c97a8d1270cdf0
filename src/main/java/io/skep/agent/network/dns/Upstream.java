package io.skep.agent.network.dns;

import io.skep.agent.engine.OverlayNames;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards DNS queries to upstream servers, and returns their responses unchanged. */
final class Upstream {
  static final int TIMEOUT_MILLIS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(Upstream.class);
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  private static final int PORT = 53;

  /** Four times the largest UDP response that servers usually send. */
  private static final int RECEIVE_BUFFER_BYTES = 16_384;

  List<String> hostServers() {
    return readServers(RESOLV_CONF);
  }

  /** Returns the host's servers that a container can reach, even behind systemd-resolved. */
  List<String> nonLoopbackServers() {
    return Stream.of(RESOLV_CONF, Path.of("/run/systemd/resolve/resolv.conf"))
        .flatMap(file -> readServers(file).stream())
        .filter(server -> !server.startsWith("127."))
        .toList();
  }

  private static List<String> readServers(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
          .map(line -> line.strip().split("\\s+"))
          .filter(words -> words.length > 1 && words[0].equals("nameserver"))
          .map(words -> words[1])
          .filter(server -> !server.equals(OverlayNames.NAME_SERVER)) // this node's own
          .toList();
    } catch (IOException e) {
      LOG.debug("no name servers of the host", e);
      return List.of();
    }
  }

  /** Returns the response of the first server that gives one; an empty array if none does. */
  byte[] forward(List<String> servers, byte[] query, boolean overTcp) {
    for (String server : servers) {
      InetSocketAddress address = new InetSocketAddress(server, PORT);
      try {
        return overTcp
            ? queryTcp(new Socket(), address, query, TIMEOUT_MILLIS)
            : queryUdp(new DatagramSocket(), address, query, TIMEOUT_MILLIS);
      } catch (IOException e) {
        LOG.debug("name server {}: {}", server, e.toString());
      }
    }
    return new byte[0];
  }

  static byte[] queryUdp(
      DatagramSocket socket, InetSocketAddress server, byte[] query, int timeoutMillis)
      throws IOException {
    try (socket) {
      socket.setSoTimeout(timeoutMillis);
      socket.connect(server);
      socket.send(new DatagramPacket(query, query.length));
      byte[] buffer = new byte[RECEIVE_BUFFER_BYTES];
      DatagramPacket answer = new DatagramPacket(buffer, buffer.length);
      // Skips datagrams whose ID, the first two bytes, is not the query's.
      do {
        socket.receive(answer);
      } while (answer.getLength() < 2 || buffer[0] != query[0] || buffer[1] != query[1]);
      return Arrays.copyOf(buffer, answer.getLength());
    }
  }

  static byte[] queryTcp(Socket socket, InetSocketAddress server, byte[] query, int timeoutMillis)
      throws IOException {
    try (socket) {
      socket.connect(server, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.getOutputStream().write(withLengthPrefix(query));
      DataInputStream input = new DataInputStream(socket.getInputStream());
      byte[] answer = new byte[input.readUnsignedShort()];
      input.readFully(answer);
      return answer;
    }
  }

  /** Prefixes a message with its length, as DNS over TCP requires. */
  static byte[] withLengthPrefix(byte[] message) {
    return ByteBuffer.allocate(message.length + 2)
        .putShort((short) message.length)
        .put(message)
        .array();
  }
}
