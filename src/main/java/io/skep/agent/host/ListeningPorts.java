package io.skep.agent.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the TCP ports on which a container listens, from {@code /proc/PID/net/tcp} and tcp6. */
public final class ListeningPorts {
  private static final String TCP_LISTEN = "0A";

  /** 127.0.0.1, Docker's DNS server 127.0.0.11, and ::1, as the kernel prints them. */
  private static final Set<String> LOOPBACK =
      Set.of("0100007F", "0B00007F", "00000000000000000000000001000000");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private ListeningPorts() {}

  /** Waits until the container of process {@code pid} listens on all ports, or the timeout. */
  public static void await(long pid, Collection<Integer> ports, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (Files.exists(tcpTable(pid))
        && !reachablePorts(pid).containsAll(ports)
        && System.nanoTime() < deadline) {
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static Path tcpTable(long pid) {
    return Path.of("/proc/" + pid + "/net/tcp");
  }

  static Set<Integer> reachablePorts(long pid) {
    Set<Integer> ports = new HashSet<>();
    for (Path table : List.of(tcpTable(pid), tcpTable(pid).resolveSibling("tcp6"))) {
      try {
        Files.readAllLines(table).stream().skip(1).forEach(line -> addIfListening(line, ports));
      } catch (IOException e) {
        // The container has ended, or has no IPv6.
      }
    }
    return ports;
  }

  /** Adds the listening port of a line such as {@code 0: 0100007F:0050 00000000:0000 0A ...}. */
  private static void addIfListening(String line, Set<Integer> ports) {
    String[] fields = line.strip().split("\\s+");
    if (fields.length > 3 && fields[3].equals(TCP_LISTEN)) {
      String[] address = fields[1].split(":", -1);
      if (!LOOPBACK.contains(address[0])) {
        ports.add(Integer.parseInt(address[1], 16));
      }
    }
  }
}
