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
  private static final String CONF_DIR = "/proc/sys/net/ipv6/conf/";
  private static final String FORWARDING = "forwarding";

  /** Matches non-uplinks. On bridges with other names, the engine itself turns accept_ra off. */
  private static final Pattern NON_UPLINKS =
      Pattern.compile("all|default|lo|docker.*|br-[0-9a-f]{12}|veth.*|(ov|vx)[0-9]+|vxm|skep.*");

  /** The node's link-local address on the routing mesh's bridges; Skep adds it, not the engine. */
  public static final String LINK_LOCAL = "fe80::53";

  private static boolean warned;

  private HostIpv6() {}

  /**
   * Makes the uplinks keep accepting router advertisements. Must be called before forwarding is
   * turned on. Leaves a host unchanged if its administrator has configured it as a router.
   */
  public static synchronized void keepAcceptingRa() {
    if (!OverlayNames.hasIpv6()) {
      return;
    }
    try {
      if (!wasForwardingOff() && !isForwarding()) {
        HostSysctls.saveOriginal(sysctlPath("all", FORWARDING));
        for (String device : uplinks()) {
          HostSysctls.saveOriginal(sysctlPath(device, FORWARDING));
        }
      }
      if (wasForwardingOff() || forwardsForMeshBridge()) {
        for (String device : uplinks()) {
          forceAcceptRa(sysctlPath(device, "accept_ra"));
        }
        forceAcceptRa(sysctlPath("default", "accept_ra")); // For the uplinks that appear later.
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
  public static synchronized void enableForwarding() {
    keepAcceptingRa();
    try {
      for (String device : wasForwardingOff() ? List.of("all", "default") : List.<String>of()) {
        if (HostSysctls.value(sysctlPath(device, FORWARDING)).equals("0")) {
          HostSysctls.write(sysctlPath(device, FORWARDING), "1");
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot turn IPv6 forwarding on", e);
    }
  }

  /**
   * Like {@link #keepAcceptingRa}, for a reboot at which Docker Engine turned forwarding on for the
   * swarm before the Skep daemon started. Returns the uplinks that lost their advertised routes.
   */
  public static synchronized List<String> restoreAcceptRa() throws IOException {
    if (!OverlayNames.hasIpv6() || wasForwardingOff() || !isForwarding()) {
      return List.of();
    }
    List<String> affected =
        uplinks().stream()
            .filter(device -> HostSysctls.value(sysctlPath(device, "accept_ra")).equals("1"))
            .toList();
    HostSysctls.saveOriginal(sysctlPath("all", FORWARDING), "0");
    for (String device : uplinks()) {
      HostSysctls.saveOriginal(sysctlPath(device, FORWARDING), "0");
    }
    keepAcceptingRa();
    return affected;
  }

  /** Whether the engine gave the routing mesh's bridge IPv6, and so forwards from startup. */
  private static boolean forwardsForMeshBridge() {
    String gatewayAddress =
        IpBlock.text(IpBlock.plus(IpBlock.firstAddress(OverlayNames.MESH_SUBNET6), 1));
    return hasAddress(OverlayNames.MESH_BRIDGE, gatewayAddress)
        && !hasAddress(OverlayNames.MESH_BRIDGE, LINK_LOCAL);
  }

  private static void forceAcceptRa(String file) throws IOException {
    if (HostSysctls.value(file).equals("1")) {
      HostSysctls.saveOriginal(file);
      Files.writeString(Path.of(file), "2", StandardOpenOption.WRITE);
    }
  }

  public static String sysctlPath(String device, String name) {
    return CONF_DIR + device + "/" + name;
  }

  public static boolean isForwarding() {
    return HostSysctls.value(sysctlPath("all", FORWARDING)).equals("1");
  }

  /** Whether forwarding was off originally, as saved in lines of the form "PATH VALUE". */
  public static boolean wasForwardingOff() {
    return HostSysctls.savedLines().contains(sysctlPath("all", FORWARDING) + " 0");
  }

  public static boolean hasAddress(String device, String address) {
    String digits = HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress());
    return HostSysctls.lines(Path.of("/proc/thread-self/net/if_inet6")).stream()
        .anyMatch(line -> line.startsWith(digits) && line.endsWith(" " + device));
  }

  /** Returns the uplinks that the host had before forwarding was turned on. */
  public static List<String> originalUplinks() {
    return wasForwardingOff()
        ? filterUplinks(
            HostSysctls.savedLines().stream()
                .filter(line -> line.startsWith(CONF_DIR) && line.contains("/" + FORWARDING + " "))
                .map(line -> line.substring(CONF_DIR.length(), line.lastIndexOf('/'))))
        : uplinks();
  }

  private static List<String> uplinks() {
    return filterUplinks(
        Stream.of(Objects.requireNonNullElse(new File(CONF_DIR).list(), new String[0])));
  }

  private static List<String> filterUplinks(Stream<String> devices) {
    return devices.filter(device -> !NON_UPLINKS.matcher(device).matches()).sorted().toList();
  }
}
