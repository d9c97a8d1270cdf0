package io.skep.agent.engine;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's own IPv6 working while it forwards the packets of containers. A kernel that
 * forwards drops the routes that routers have advertised, unless {@code accept_ra} is 2.
 */
public final class HostIpv6 {
  private static final Logger LOG = LoggerFactory.getLogger(HostIpv6.class);

  private static final String DEVICES = "/proc/sys/net/ipv6/conf/";
  private static final String FORWARDING = "forwarding";

  /** What is no uplink. The engine itself turns advertisements off on bridges of other names. */
  private static final Pattern INNER =
      Pattern.compile("all|default|lo|docker.*|br-[0-9a-f]{12}|veth.*|(ov|vx)[0-9]+|vxm|skep.*");

  /** An engine has {@code fe80::1} in a bridge that it created with IPv6. */
  private static final String OF_ENGINE = "fe800000000000000000000000000001";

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
        HostParameters.remember(parameter("all", FORWARDING));
        for (String device : uplinks()) {
          HostParameters.remember(parameter(device, FORWARDING));
        }
      }
      // For a mesh bridge with IPv6, the engine turns forwarding on before the daemon starts.
      if (wasNoRouter() || has(OverlayNames.MESH_BRIDGE, OF_ENGINE)) {
        for (String device : uplinks()) {
          listen(parameter(device, "accept_ra"));
        }
      }
    } catch (IOException e) {
      LOG.warn("this host may lose the IPv6 routes that routers advertise: {}", e.toString());
    }
  }

  private static void listen(String file) throws IOException {
    if (HostParameters.value(file).equals("1")) {
      HostParameters.remember(file);
      Files.writeString(Path.of(file), "2", StandardOpenOption.WRITE);
    }
  }

  /** Returns the file of a device's parameter. */
  public static String parameter(String device, String name) {
    return DEVICES + device + "/" + name;
  }

  /** Whether the kernel forwards IPv6 packets. */
  public static boolean forwards() {
    return HostParameters.value(parameter("all", FORWARDING)).equals("1");
  }

  /** Whether the host forwarded no IPv6 packets before the swarm needed that. */
  public static boolean wasNoRouter() {
    return HostParameters.remembered().contains(parameter("all", FORWARDING) + " 0");
  }

  /** Whether a device has an address, given as 32 hexadecimal digits. */
  public static boolean has(String device, String address) {
    return HostParameters.lines(Path.of("/proc/thread-self/net/if_inet6")).stream()
        .anyMatch(line -> line.startsWith(address) && line.endsWith(" " + device));
  }

  /** Returns the uplinks that the host had when it did not forward yet. */
  public static List<String> firstUplinks() {
    return wasNoRouter()
        ? outer(
            HostParameters.remembered().stream()
                .filter(line -> line.startsWith(DEVICES) && line.contains("/" + FORWARDING + " "))
                .map(line -> line.substring(DEVICES.length(), line.lastIndexOf('/'))))
        : uplinks();
  }

  private static List<String> uplinks() {
    return outer(Stream.of(Objects.requireNonNullElse(new File(DEVICES).list(), new String[0])));
  }

  private static List<String> outer(Stream<String> devices) {
    return devices.filter(device -> !INNER.matcher(device).matches()).sorted().toList();
  }
}
