package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.model.spec.Ipv4Block;
import java.util.List;
import java.util.OptionalInt;

/**
 * The addresses that nodes use among themselves in the routing mesh, derived from the node number.
 * The IPv4 ones are link-local, as are a cloud provider's services, so the host's main table gets
 * no route to their blocks; see {@link HostRouting}.
 */
public final class MeshAddresses {
  /** The mesh's VXLAN device on each node. */
  public static final String DEVICE = "vxm";

  /** The address of the simulated client that probes the mesh; from a documentation range. */
  public static final String PROBE_CLIENT = "198.51.100.253";

  /** The bridges through which the mesh reaches this node's containers. */
  static final List<String> BRIDGES =
      List.of(OverlayNames.MESH_BRIDGE, OverlayNames.GATEWAY_BRIDGE);

  /** The mesh's VXLAN network identifier; those of overlay networks start at 4096. */
  public static final long VNI = 4000;

  /** A connection that node N has forwarded gets this conntrack mark plus N. */
  static final int CONNECTION_MARK = 0x10000;

  /** Its packets get this firewall mark plus N. Avoids the bits 0xff0000, which Tailscale uses. */
  public static final int PACKET_MARK = 0x5300_0000;

  public static final Address ADDRESS_RANGE = Address.of("169.254.64.0/18");

  static final Address BLOCK6 = Address.of("fd53:6b65:7000::/64");
  static final Address TUNNEL_BLOCK = Address.of("169.254.128.0/17");

  /** The exclusive upper bound of node numbers. */
  static final int MAX_NODES = 1 << 14;

  private static final String PREFIX6 = "fd53:6b65:7000::";
  private static final long FIRST_ADDRESS = Ipv4Block.address("169.254.64.0").orElseThrow();
  private static final long FIRST_TUNNEL_ADDRESS = Ipv4Block.address("169.254.128.0").orElseThrow();

  /** The start of the range in which clouds serve metadata, DNS, time and credentials. */
  private static final long CLOUD_RANGE_START = Ipv4Block.address("169.254.169.0").orElseThrow();

  private static final int CLOUD_RANGE_SIZE = 512;

  private MeshAddresses() {}

  public static String ipv4(int node) {
    return Ipv4Block.text(FIRST_ADDRESS + node);
  }

  /** Returns a node's address in the WireGuard tunnel, avoiding the range that clouds use. */
  public static String tunnelAddress(int node) {
    long cloudOffset = FIRST_TUNNEL_ADDRESS + node - CLOUD_RANGE_START;
    boolean inCloudRange = cloudOffset >= 0 && cloudOffset < CLOUD_RANGE_SIZE;
    return Ipv4Block.text(FIRST_TUNNEL_ADDRESS + (inCloudRange ? MAX_NODES + cloudOffset : node));
  }

  /** Returns the number of the node that has this mesh address; empty for other addresses. */
  public static OptionalInt nodeNumber(String address) {
    long node =
        address.matches(PREFIX6 + "[0-9a-f]{1,4}")
            ? Long.parseLong(address.substring(PREFIX6.length()), 16)
            : Ipv4Block.address(address).orElse(0L) - FIRST_ADDRESS;
    return node > 0 && node < MAX_NODES ? OptionalInt.of((int) node) : OptionalInt.empty();
  }

  public static String ipv6(int node) {
    return PREFIX6 + Integer.toHexString(node);
  }

  public static String mac(int node) {
    return "02:53:6b:00:%02x:%02x".formatted(node >> 8, node & 0xff);
  }

  static String mark(int node) {
    return "0x%08x".formatted(PACKET_MARK | node);
  }
}
