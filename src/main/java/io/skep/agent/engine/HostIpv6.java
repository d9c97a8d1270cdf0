package io.skep.agent.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's own IPv6 working while it forwards the packets of containers. A kernel that
 * forwards drops the routes that routers have advertised, unless {@code accept_ra} is 2.
 */
public final class HostIpv6 {
  /** Lists each changed parameter below {@link #PARAMETERS}, with the value that it had. */
  public static final Path CHANGED = Path.of("/run/skep-ipv6");

  /** The folder with the parameters of each device. */
  public static final Path PARAMETERS = Path.of("/proc/sys/net/ipv6/conf");

  /** The line in {@link #CHANGED} of a host that did not forward by itself. */
  public static final String NO_ROUTER = "all/forwarding 0";

  private static final Logger LOG = LoggerFactory.getLogger(HostIpv6.class);

  /** What is no uplink. The engine itself turns advertisements off on bridges of other names. */
  private static final Pattern INNER =
      Pattern.compile("all|default|lo|docker.*|br-[0-9a-f]{12}|veth.*|(ov|vx)[0-9]+|vxm|skep.*");

  private HostIpv6() {}

  /**
   * Lets the host's uplinks go on listening to routers. Call it before anything turns forwarding
   * on. A host that is a router by its owner's will stays as it is.
   */
  public static synchronized void keepRouters() {
    if (!OverlayNames.hasIpv6()) {
      return;
    }
    try {
      if (!wasNoRouter() && !forwards()) {
        remember(NO_ROUTER);
      }
      if (wasNoRouter() || forwardsForOldBridge()) {
        for (String device : uplinks()) {
          listen(device + "/accept_ra");
        }
      }
    } catch (IOException e) {
      LOG.warn("this host may lose the IPv6 routes that routers advertise: {}", e.toString());
    }
  }

  /** Whether the kernel forwards IPv6 packets. */
  public static boolean forwards() {
    return value("all/forwarding").equals("1");
  }

  /** Whether the host forwarded no IPv6 packets before the swarm needed that. */
  public static boolean wasNoRouter() {
    return lines(CHANGED).contains(NO_ROUTER);
  }

  /** An engine turns forwarding on by itself for a mesh bridge that was created with IPv6. */
  private static boolean forwardsForOldBridge() {
    return lines(Path.of("/proc/net/if_inet6")).stream()
        .anyMatch(line -> line.startsWith("fe80" + "0".repeat(27) + "1") && isOfMesh(line));
  }

  private static boolean isOfMesh(String address) {
    return address.endsWith(" " + OverlayNames.MESH_BRIDGE);
  }

  private static List<String> uplinks() throws IOException {
    try (Stream<Path> devices = Files.list(PARAMETERS)) {
      return devices
          .map(device -> String.valueOf(device.getFileName()))
          .filter(device -> !INNER.matcher(device).matches())
          .toList();
    }
  }

  private static void listen(String parameter) throws IOException {
    if (value(parameter).equals("1")) {
      remember(parameter + " 1");
      Files.writeString(PARAMETERS.resolve(parameter), "2", StandardOpenOption.WRITE);
    }
  }

  private static void remember(String line) throws IOException {
    if (!lines(CHANGED).contains(line)) {
      Files.writeString(CHANGED, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  private static String value(String parameter) {
    return String.join("", lines(PARAMETERS.resolve(parameter)));
  }

  /** Returns no lines for a file that is not there, such as that of a device which has gone. */
  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      return List.of();
    }
  }
}
