package io.skep.agent.routes;

import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.HostRoute;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the IPv4 hosts that this host talks to, possibly over its default route: its name servers
 * and the remote ends of its TCP connections, such as the managers or an operator's SSH client.
 */
final class HostPeers {
  private static final List<String> FILES =
      List.of(
          "/etc/resolv.conf",
          "/run/systemd/resolve/resolv.conf",
          "/proc/net/tcp",
          "/proc/net/tcp6");

  private static final int MAX_LINES = 20_000;
  private static final Pattern NAME_SERVER = Pattern.compile("\\s*nameserver\\s+([0-9.]+)(\\s|$)");

  /** Captures the remote address of an established connection; Java's sockets are IPv4-mapped. */
  private static final Pattern CONNECTED =
      Pattern.compile(
          "\\s*\\d+: \\S+ (?:0{16}(?:FFFF0000|0000FFFF))?(\\p{XDigit}{8}):\\p{XDigit}{4} 01 ");

  private HostPeers() {}

  static List<HostRoute> read() {
    return parse(FILES.stream().flatMap(file -> lines(file).stream()).toList());
  }

  static List<HostRoute> parse(List<String> lines) {
    return lines.stream()
        .flatMap(line -> address(line).stream())
        .distinct()
        // "peer" stands in for the name of a network interface.
        .map(address -> new HostRoute(address + "/32", "peer", false))
        .toList();
  }

  private static Optional<String> address(String line) {
    Matcher connected = CONNECTED.matcher(line);
    if (connected.lookingAt()) {
      int word = Integer.parseUnsignedInt(connected.group(1), 16);
      boolean swapped = ByteOrder.nativeOrder().equals(ByteOrder.LITTLE_ENDIAN);
      return Optional.of(
          Ipv4Block.text(Integer.toUnsignedLong(swapped ? Integer.reverseBytes(word) : word)));
    }
    Matcher server = NAME_SERVER.matcher(line);
    return server.lookingAt() ? Optional.of(server.group(1)) : Optional.empty();
  }

  private static List<String> lines(String file) {
    try (Stream<String> lines = Files.lines(Path.of(file), StandardCharsets.ISO_8859_1)) {
      return lines.limit(MAX_LINES).toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(); // Not every host has systemd-resolved or IPv6.
    }
  }
}
