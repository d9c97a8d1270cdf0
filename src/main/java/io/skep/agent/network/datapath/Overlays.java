package io.skep.agent.network.datapath;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.DualStack;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Computes the VXLAN devices that connect this node's overlay bridges to those of other nodes.
 * Every node knows where each address is, so no packet has to be flooded.
 */
public final class Overlays {
  private Overlays() {}

  /** The source address for VXLAN: the advertised one, or empty (any) if the host is behind NAT. */
  public static String sourceAddress(Peer node) throws IOException {
    String advertised = node.address();
    return advertised.isEmpty()
            || NetworkInterface.getByInetAddress(InetAddress.ofLiteral(advertised)) == null
        ? ""
        : advertised;
  }

  /**
   * Returns the VXLAN device of a network. Its packets come from {@code source} (empty for any).
   * With {@code vipsViaGateway}, virtual IPs resolve to the gateway's MAC address.
   */
  static VxlanDevice device(
      NetworkState state,
      Peer self,
      String source,
      OverlayNetwork network,
      int mtu,
      boolean vipsViaGateway) {
    Map<String, String> remotes = new HashMap<>();
    Map<String, String> neighbours = new HashMap<>();
    boolean hasIpv6 =
        network.pools().stream().anyMatch(pool -> !pool.hasIpv4Subnet()) && OverlayNames.hasIpv6();
    for (TaskEndpoint task : state.tasks().values()) {
      String address = task.addresses().get(network.id());
      Peer node = state.nodes().get(task.node());
      String remoteHost = node == null ? "" : Tunnel.underlayAddress(node, network.isEncrypted());
      if (address != null && !remoteHost.isEmpty() && !task.node().equals(self.id())) {
        String mac = OverlayNames.mac(address);
        remotes.put(mac, remoteHost);
        neighbours.put(address, mac);
        if (hasIpv6) {
          neighbours.put(DualStack.ipv6(network.pools(), address), mac);
        }
      }
    }
    String gatewayMac = Gateways.mac(network);
    for (ServiceEndpoint service : state.services().values()) {
      String vip = service.virtualIps().get(network.id());
      if (vipsViaGateway && vip != null) {
        neighbours.put(vip, gatewayMac);
        if (hasIpv6) {
          neighbours.put(DualStack.ipv6(network.pools(), vip), gatewayMac);
        }
      }
    }
    return new VxlanDevice(
        OverlayNames.vxlanDevice(network.vxlan()),
        network.vxlan(),
        source,
        mtu,
        OverlayNames.bridgeDevice(network.vxlan()),
        "",
        Set.of(),
        remotes,
        neighbours);
  }

  public static Set<String> networkIds(NetworkedContainer container) {
    Set<String> joined = new HashSet<>(container.addresses().keySet());
    joined.remove(NetworkEngine.MESH_NETWORK_ID);
    return joined;
  }
}
