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

/** Names, addresses and sizes that the engine and the kernel must agree on. */
public final class OverlayNames {

  /** The driver option for the name of a bridge. */
  public static final String BRIDGE = "com.docker.network.bridge.name";

  /** The bridge of the tasks that publish ports in the routing mesh, and have no gateway bridge. */
  public static final String MESH_BRIDGE = "skepmesh";

  /** The IPv6 addresses in this bridge, the same on every node. */
  public static final String MESH_SUBNET6 = "fd53:6b65:7001::/64";

  /**
   * The network, and its bridge, through which containers of overlay networks reach the outside and
   * are reached at published ports. Engines keep a network of this name out of {@code /etc/hosts}.
   */
  public static final String GATEWAY_BRIDGE = "docker_gwbridge";

  /** The IPv6 addresses in this bridge, the same on every node. */
  public static final String GATEWAY_SUBNET6 = "fd53:6b65:7002::/64";

  /** Where containers find the name server if their overlay network has an address on the host. */
  public static final String NAME_SERVER = "169.254.53.53";

  private static final List<Path> IPV6_OFF =
      List.of(
          Path.of("/proc/sys/net/ipv6/conf/all/disable_ipv6"),
          Path.of("/proc/sys/net/ipv6/conf/default/disable_ipv6"));

  private OverlayNames() {}

  /** Whether this host's kernel has IPv6, and it is not switched off. */
  public static boolean hasIpv6() {
    try {
      for (Path file : IPV6_OFF) {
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
   * The IPv6 address that a node gives a container in one of the two bridges above, if the engine
   * gives none. The host has the subnet's address 1.
   */
  public static String meshAddress6(String subnet6, String ipv4) {
    long number = Ipv4Block.address(ipv4).orElseThrow();
    return IpBlock.text(IpBlock.plus(IpBlock.first(subnet6), number));
  }

  /** The UDP port of encrypted networks, on all nodes: the one after that of the others. */
  public static int tunnelPort(int vxlanPort) {
    return vxlanPort + 1;
  }

  /** The bridge of an overlay network on each node. */
  public static String bridge(long vxlan) {
    return "ov" + vxlan;
  }

  /** The name of an overlay on an engine that has a network of the overlay's own name. */
  public static String besideLocal(String name, String id) {
    return name + "-" + id;
  }

  /** Whether a bridge of this name belongs to an overlay network. */
  public static boolean isOverlay(String bridge) {
    return bridge.matches("ov[0-9]+");
  }

  /** The VXLAN device in this bridge. */
  public static String device(long vxlan) {
    return "vx" + vxlan;
  }

  /**
   * The hardware address of the container with this IPv4 address. All nodes derive it, so none has
   * to ask for it.
   */
  public static String mac(String ipv4) {
    long number =
        Ipv4Block.address(ipv4)
            .orElseThrow(() -> new IllegalArgumentException("not an IPv4 address: " + ipv4));
    byte[] octets = ByteBuffer.allocate(Integer.BYTES).putInt((int) number).array();
    return "02:42:" + HexFormat.ofDelimiter(":").formatHex(octets); // Faster than formatted().
  }

  /** The address of a container without the prefix length. */
  public static String ip(OverlayAttachment attachment) {
    return attachment.address().substring(0, attachment.address().indexOf('/'));
  }

  /**
   * Where a container in these networks asks for names. One that has no way out of its networks
   * reaches this node at their gateway only.
   *
   * @param others whether it is in other networks too
   */
  public static String nameServer(Collection<OverlayNetwork> networks, boolean others) {
    return others || !networks.stream().allMatch(OverlayNetwork::internal)
        ? NAME_SERVER
        : networks.stream().map(OverlayNames::gateway).findFirst().orElse(NAME_SERVER);
  }

  /** The IPv4 address of this node in a network. */
  public static String gateway(OverlayNetwork network) {
    return network.pools().stream()
        .filter(IpamPool::ofIpv4)
        .map(pool -> String.valueOf(pool.gateway()))
        .findFirst()
        .orElse(NAME_SERVER);
  }
}
