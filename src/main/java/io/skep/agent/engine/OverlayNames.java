package io.skep.agent.engine;

import io.skep.model.spec.IpBlock;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayAttachment;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/** The names and addresses of overlay networks on which the engine and the kernel must agree. */
public final class OverlayNames {

  public static final String BRIDGE_NAME_OPTION = "com.docker.network.bridge.name";

  /** The bridge for tasks that publish routing mesh ports and are not on the gateway bridge. */
  public static final String MESH_BRIDGE = "skepmesh";

  /** The IPv6 subnet of {@link #MESH_BRIDGE}, the same on every node. */
  public static final String MESH_SUBNET6 = "fd53:6b65:7001::/64";

  /**
   * The network, and its bridge, through which containers of overlay networks reach the outside and
   * are reached at published ports. Engines keep a network of this name out of {@code /etc/hosts}.
   */
  public static final String GATEWAY_BRIDGE = "docker_gwbridge";

  /** The IPv6 subnet of {@link #GATEWAY_BRIDGE}, the same on every node. */
  public static final String GATEWAY_SUBNET6 = "fd53:6b65:7002::/64";

  /** The link-local address at which containers reach the DNS server of their node. */
  public static final String NAME_SERVER = "169.254.53.53";

  private static final List<Path> DISABLE_IPV6_SYSCTLS =
      List.of(
          Path.of("/proc/sys/net/ipv6/conf/all/disable_ipv6"),
          Path.of("/proc/sys/net/ipv6/conf/default/disable_ipv6"));

  private OverlayNames() {}

  /** Whether this host's kernel has IPv6, and it is not switched off. */
  public static boolean hasIpv6() {
    try {
      for (Path file : DISABLE_IPV6_SYSCTLS) {
        if (!Files.readString(file).strip().equals("0")) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Returns the IPv6 address that the node gives a container on the mesh or gateway bridge if the
   * engine assigns none. The host has address 1 of the subnet.
   */
  public static String meshAddress6(String subnet6, String ipv4) {
    long number = Ipv4Block.address(ipv4).orElseThrow();
    return IpBlock.text(IpBlock.plus(IpBlock.firstAddress(subnet6), number));
  }

  /** Returns the UDP port of encrypted networks, which is the same on all nodes. */
  public static int encryptedPort(int vxlanPort) {
    return vxlanPort + 1;
  }

  public static String bridgeDevice(long vxlanId) {
    return "ov" + vxlanId;
  }

  /** Returns an overlay's name on an engine where a local network already has its usual name. */
  public static String disambiguatedName(String name, String id) {
    return name + "-" + id;
  }

  public static boolean isOverlayBridge(String bridge) {
    return bridge.matches("ov[0-9]+");
  }

  public static String vxlanDevice(long vxlanId) {
    return "vx" + vxlanId;
  }

  /** Derives a container's MAC address from its IPv4 address, so that no node has to look it up. */
  public static String mac(String ipv4) {
    long number =
        Ipv4Block.address(ipv4)
            .orElseThrow(() -> new IllegalArgumentException("not an IPv4 address: " + ipv4));
    byte[] octets = ByteBuffer.allocate(Integer.BYTES).putInt((int) number).array();
    return "02:42:" + HexFormat.ofDelimiter(":").formatHex(octets); // Faster than formatted().
  }

  /** Returns a container's address without the prefix length. */
  public static String ip(OverlayAttachment attachment) {
    return attachment.address().substring(0, attachment.address().indexOf('/'));
  }

  /**
   * Returns the address of the node's DNS server for a container in these overlay networks. A
   * container with only internal networks can reach the node only at their gateway address.
   */
  public static String nameServer(Collection<OverlayNetwork> networks, boolean hasOtherNetworks) {
    return hasOtherNetworks || !networks.stream().allMatch(OverlayNetwork::internal)
        ? NAME_SERVER
        : networks.stream().map(OverlayNames::gateway).findFirst().orElse(NAME_SERVER);
  }

  /** Returns this node's IPv4 gateway address in a network. */
  public static String gateway(OverlayNetwork network) {
    return network.pools().stream()
        .filter(IpamPool::hasIpv4Subnet)
        .map(pool -> String.valueOf(pool.gateway()))
        .findFirst()
        .orElse(NAME_SERVER);
  }
}
