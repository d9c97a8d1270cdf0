package io.skep.agent.engine;

import io.skep.model.inventory.BoundPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads from {@code /proc/net} the ports on which this host's programs listen. */
public final class HostListeners {
  private static final String TCP_LISTEN = "0A";
  private static final String TCP_CLOSE = "07"; // The state of an unconnected UDP socket.

  private HostListeners() {}

  /** Returns all listening TCP ports and all bound, unconnected UDP ports. */
  public static List<BoundPort> all() {
    List<BoundPort> all = new ArrayList<>();
    for (String table : List.of("tcp", "tcp6", "udp", "udp6")) {
      try {
        for (String line : Files.readAllLines(Path.of("/proc/self/net", table))) {
          parse(line, table.substring(0, 3)).ifPresent(all::add);
        }
      } catch (IOException e) {
        // The host has no IPv6.
      }
    }
    return all.stream().distinct().toList();
  }

  /** Reads a line such as {@code 0: 0100007F:0050 00000000:0000 0A ...}. */
  static Optional<BoundPort> parse(String line, String protocol) throws UnknownHostException {
    String[] fields = line.strip().split("[\\s:]+", -1);
    if (fields.length < 6 || !fields[5].equals(protocol.equals("tcp") ? TCP_LISTEN : TCP_CLOSE)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(fields[1].length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < fields[1].length(); at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(fields[1].substring(at, at + 8), 16));
    }
    InetAddress address = InetAddress.getByAddress(bytes.array());
    return Optional.of(
        new BoundPort(
            Integer.parseInt(fields[2], 16) + "/" + protocol,
            address.isAnyLocalAddress() ? "" : address.getHostAddress()));
  }
}
