package io.skep.agent.engine;

import io.skep.model.spec.IpBlock;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's own IPv6 connectivity while it forwards packets for containers. With forwarding
 * on, the kernel drops routes learned from router advertisements unless {@code accept_ra} is 2. An
 * uplink is any interface other than loopback and those of Docker and Skep.
 */
public final class HostIpv6 {
  private static final Logger LOG = LoggerFactory.getLogger(HostIpv6.class);

  private static final String DEVICES = "/proc/sys/net/ipv6/conf/";
  private static final String FORWARDING = "forwarding";

  /** Matches non-uplinks. On bridges with other names, the engine itself turns accept_ra off. */
  private static final Pattern INNER =
      Pattern.compile("all|default|lo|docker.*|br-[0-9a-f]{12}|veth.*|(ov|vx)[0-9]+|vxm|skep.*");

  /** The node's link-local address on the routing mesh's bridges. */
  public static final String LINK_LOCAL = "fe80::53";

  private static boolean warned;

  private HostIpv6() {}

  /**
   * Makes the uplinks keep accepting router advertisements. Must be called before forwarding is
   * turned on. Leaves a host unchanged if its administrator has configured it as a router.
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
      if (wasNoRouter() || forwardsForMeshBridge()) {
        for (String device : uplinks()) {
          listen(parameter(device, "accept_ra"));
        }
        listen(parameter("default", "accept_ra")); // For the uplinks that appear later.
      }
    } catch (IOException e) {
      if (!warned) {
        LOG.warn("cannot keep the IPv6 routes that routers advertise: {}", e.toString());
      }
      warned = true;
    }
  }

  /**
   * Turns forwarding on. Must be called before the engine creates an IPv6 network: if the engine
   * turned forwarding on itself, it would permanently set the firewall's forward policy to DROP, or
   * with its nftables backend refuse the network.
   */
  public static synchronized void forward() {
    keepRouters();
    try {
      for (String device : wasNoRouter() ? List.of("all", "default") : List.<String>of()) {
        if (HostParameters.value(parameter(device, FORWARDING)).equals("0")) {
          HostParameters.write(parameter(device, FORWARDING), "1");
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot turn IPv6 forwarding on", e);
    }
  }

  /**
   * Like {@link #keepRouters}, for use after a reboot at which the engine turned forwarding on for
   * the swarm before this daemon started. Returns the uplinks that lost their advertised routes.
   */
  public static synchronized List<String> regainRouters() throws IOException {
    if (!OverlayNames.hasIpv6() || wasNoRouter() || !forwards()) {
      return List.of();
    }
    List<String> deaf =
        uplinks().stream()
            .filter(device -> HostParameters.value(parameter(device, "accept_ra")).equals("1"))
            .toList();
    HostParameters.remember(parameter("all", FORWARDING), "0");
    for (String device : uplinks()) {
      HostParameters.remember(parameter(device, FORWARDING), "0");
    }
    keepRouters();
    return deaf;
  }

  /** Whether the engine gave the mesh bridge IPv6, and so turns forwarding on at startup. */
  private static boolean forwardsForMeshBridge() {
    String first = IpBlock.text(IpBlock.plus(IpBlock.first(OverlayNames.MESH_SUBNET6), 1));
    return has(OverlayNames.MESH_BRIDGE, first) && !has(OverlayNames.MESH_BRIDGE, LINK_LOCAL);
  }

  private static void listen(String file) throws IOException {
    if (HostParameters.value(file).equals("1")) {
      HostParameters.remember(file);
      Files.writeString(Path.of(file), "2", StandardOpenOption.WRITE);
    }
  }

  /** Returns the path of an interface's IPv6 sysctl. */
  public static String parameter(String device, String name) {
    return DEVICES + device + "/" + name;
  }

  public static boolean forwards() {
    return HostParameters.value(parameter("all", FORWARDING)).equals("1");
  }

  /** Whether IPv6 forwarding was off before the swarm needed it. */
  public static boolean wasNoRouter() {
    return HostParameters.remembered().contains(parameter("all", FORWARDING) + " 0");
  }

  public static boolean has(String device, String address) {
    String digits = HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress());
    return HostParameters.lines(Path.of("/proc/thread-self/net/if_inet6")).stream()
        .anyMatch(line -> line.startsWith(digits) && line.endsWith(" " + device));
  }

  /** Returns the uplinks that the host had before forwarding was turned on. */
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
