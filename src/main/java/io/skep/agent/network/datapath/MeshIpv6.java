package io.skep.agent.network.datapath;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.HostSysctls;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.model.spec.IpBlock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lets the host forward the IPv6 packets of the routing mesh and of containers, without making it a
 * router for others. The engine creates the mesh's bridges without IPv6.
 */
final class MeshIpv6 {
  private static final Map<String, String> SUBNETS =
      Map.of(
          OverlayNames.MESH_BRIDGE, OverlayNames.MESH_SUBNET6,
          OverlayNames.GATEWAY_BRIDGE, OverlayNames.GATEWAY_SUBNET6);

  /**
   * Neighbour discovery needs a link-local source address, and the kernel's own is unusable for a
   * second after the first container has joined the bridge.
   */
  private static final String LINK_LOCAL = HostIpv6.LINK_LOCAL + "/64";

  private MeshIpv6() {}

  /** Returns the subnet of one of {@link MeshAddresses#BRIDGES}. */
  static String subnet(String bridge) {
    return SUBNETS.getOrDefault(bridge, "");
  }

  private static List<Address> addresses(String bridge) {
    String first = IpBlock.text(IpBlock.plus(IpBlock.firstAddress(subnet(bridge)), 1));
    return List.of(Address.of(first + "/64"), Address.of(LINK_LOCAL));
  }

  /** Enables IPv6 on a bridge, and gives the host its addresses there. */
  static void configureBridge(Netlink kernel, Link bridge) throws IOException {
    Sysctl ipv6On = new Sysctl(HostIpv6.sysctlPath(bridge.name(), "disable_ipv6"), "0");
    if (ipv6On.differs()) {
      ipv6On.write();
    }
    for (Address address : addresses(bridge.name())) {
      // The engine may remove the bridge at any time, and one with a small MTU has no IPv6.
      if (!bridge.addresses().contains(address) && HostSysctls.value(ipv6On.file()).equals("0")) {
        kernel.change(LinkChanges.addAddress(bridge.index(), address));
      }
    }
  }

  /**
   * Returns the nftables rules that keep a host that was not a router from forwarding between its
   * uplinks (external interfaces). Bridges that were added later belong to containers or virtual
   * machines, and are exempt. {@code enablesForwarding} is whether the swarm needs forwarding.
   */
  static List<String> transitRules(boolean enablesForwarding) {
    if (!HostIpv6.wasForwardingOff() && (!enablesForwarding || HostIpv6.isForwarding())) {
      return List.of();
    }
    List<String> uplinks =
        HostIpv6.originalUplinks().stream().filter(name -> name.matches("[\\w.@+-]+")).toList();
    List<String> rules = new ArrayList<>();
    for (String direction : List.of("iif", "oif")) {
      String notUplink =
          uplinks.isEmpty()
              ? ""
              : direction + "name != { " + MeshBaseChains.quoted(uplinks) + " } ";
      rules.add(notUplink + "meta " + direction + "kind \"bridge\" return");
    }
    for (String uplink : uplinks) {
      // With br_netfilter, frames that only cross a bridge also pass this chain.
      rules.add(
          "iifname \"%s\" oifname \"%s\" meta iifkind \"bridge\" return".formatted(uplink, uplink));
    }
    rules.add("drop");
    return rules;
  }

  /**
   * Removes the addresses and restores the host's sysctls. Leaves forwarding and accept_ra as they
   * are if one of the engine's own networks has IPv6 by now.
   */
  static void remove(Netlink kernel) throws IOException {
    boolean engineUsesIpv6 = false;
    for (Link link : Links.read(kernel).byName().values()) {
      if (MeshAddresses.BRIDGES.contains(link.name())) {
        for (Address address : addresses(link.name())) {
          if (link.addresses().contains(address)) {
            kernel.remove(LinkChanges.deleteAddress(link.index(), address));
          }
        }
      }
      engineUsesIpv6 |=
          link.name().matches("docker0|br-[0-9a-f]{12}")
              && link.addresses().stream()
                  .anyMatch(each -> each.isIpv6() && !each.ip().isLinkLocalAddress());
    }
    HostSysctls.restore(
        engineUsesIpv6 ? file -> !file.matches(".*/(forwarding|accept_ra)") : _ -> true);
  }
}
