package io.skep.agent.network.datapath;

import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The desired state of a VXLAN device.
 *
 * @param local the source address of its packets; empty for any
 * @param master the bridge that it is a port of; empty for none
 * @param mac its own MAC address; empty for any
 * @param remotes the forwarding entries: the address of the node behind each MAC address
 * @param neighbours the neighbour entries: the MAC address of each IP address
 */
record VxlanDevice(
    String name,
    long vni,
    String local,
    int mtu,
    String master,
    String mac,
    Set<Address> addresses,
    Map<String, String> remotes,
    Map<String, String> neighbours) {
  /** The interface alias that marks Skep's devices. */
  static final String ALIAS = "io.skep";

  static boolean isOurs(Link device) {
    return device.vxlan() != null && device.alias().equals(ALIAS);
  }

  boolean hasIpv6() {
    return addresses.stream().anyMatch(Address::isIpv6);
  }

  /** The MTU to set. IPv6 needs at least 1280; the IPv4 routes then carry the lower real MTU. */
  int deviceMtu() {
    return hasIpv6() ? Math.max(mtu, PacketSizes.IPV6_MIN_MTU) : mtu;
  }

  Links.Vxlan vxlan(int vxlanPort) {
    return new Links.Vxlan(vni, vxlanPort, local);
  }

  boolean equalsIgnoringEntries(VxlanDevice other) {
    return withoutEntries().equals(other.withoutEntries());
  }

  private VxlanDevice withoutEntries() {
    return withEntries(Map.of(), Map.of());
  }

  private VxlanDevice withEntries(Map<String, String> remotes, Map<String, String> neighbours) {
    return new VxlanDevice(name, vni, local, mtu, master, mac, addresses, remotes, neighbours);
  }

  /** Returns a copy with only those entries that the other device does not have. */
  VxlanDevice without(VxlanDevice other) {
    return withEntries(
        Ruleset.without(remotes, other.remotes), Ruleset.without(neighbours, other.neighbours));
  }

  /** Returns the device's neighbour and forwarding entries, and its bridge's entries for it. */
  Set<Neighbour> entries(int ifindex) {
    Set<Neighbour> entries = new HashSet<>();
    remotes.forEach(
        (entryMac, node) -> {
          entries.add(new Neighbour(Neighbour.Table.VXLAN, ifindex, entryMac, node));
          if (!master.isEmpty()) {
            entries.add(new Neighbour(Neighbour.Table.BRIDGE, ifindex, entryMac, ""));
          }
        });
    neighbours.forEach(
        (address, entryMac) ->
            entries.add(new Neighbour(Neighbour.Table.ARP_ND, ifindex, entryMac, address)));
    return entries;
  }
}
