package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Computes the devices that connect this node's part of overlay networks to those of other nodes.
 * All nodes know where each address is, so no packet has to be flooded.
 */
final class Overlays {
  /** Unlike {@code /sys/class/net}, this always shows the devices that this process can use. */
  private static final Path DEVICES = Path.of("/proc/net/dev");

  private Overlays() {}

  /** Returns the usable overlay networks of which the engine has made this node's part. */
  static List<OverlayNetwork> present(NetworkState now, Predicate<OverlayNetwork> usable)
      throws IOException {
    Set<String> devices =
        Files.readAllLines(DEVICES).stream()
            .map(line -> line.strip().split(":", 2)[0])
            .collect(Collectors.toSet());
    return now.networks().values().stream()
        .filter(network -> devices.contains(OverlayNames.bridge(network.vxlan())))
        .filter(usable)
        .toList();
  }

  /** The address from which this host sends; empty for any, as behind NAT it has another one. */
  static String ownAddress(Peer node) throws IOException {
    String advertised = node.address();
    return advertised.isEmpty()
            || NetworkInterface.getByInetAddress(InetAddress.ofLiteral(advertised)) == null
        ? ""
        : advertised;
  }

  /**
   * Returns the device of a network.
   *
   * @param local the address from which this host sends its packets; empty for any
   */
  static VxlanDevice device(NetworkState state, Peer self, String local, OverlayNetwork network) {
    Map<String, String> remotes = new HashMap<>();
    Map<String, String> neighbours = new HashMap<>();
    boolean hasIpv6 =
        network.pools().stream().anyMatch(pool -> !pool.ofIpv4()) && OverlayNames.hasIpv6();
    for (TaskEndpoint task : state.tasks().values()) {
      String address = task.addresses().get(network.id());
      Peer node = state.nodes().get(task.node());
      String there = node == null ? "" : Tunnel.underlay(node, network.isEncrypted());
      if (address != null && !there.isEmpty() && !task.node().equals(self.id())) {
        String mac = OverlayNames.mac(address);
        remotes.put(mac, there);
        neighbours.put(address, mac);
        if (hasIpv6) {
          neighbours.put(OverlayNames.ipv6(network.pools(), address), mac);
        }
      }
    }
    return new VxlanDevice(
        OverlayNames.device(network.vxlan()),
        network.vxlan(),
        local,
        OverlayNames.mtu(network),
        OverlayNames.bridge(network.vxlan()),
        "",
        Set.of(),
        remotes,
        neighbours);
  }

  /** Whether the network has a subnet, without which it carries nothing. */
  static boolean isUsable(OverlayNetwork network) {
    return network.pools().stream().anyMatch(IpamPool::ofIpv4);
  }

  /** The ids of a container's overlay networks. */
  static Set<String> of(NetworkedContainer container) {
    Set<String> joined = new HashSet<>(container.addresses().keySet());
    joined.remove(NetworkEngine.MESH);
    return joined;
  }
}
