package io.skep.agent.network;

import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Neighbour;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A VXLAN device as the kernel must hold it.
 *
 * @param id the VXLAN network identifier
 * @param local the address from which this host sends its packets; empty for any
 * @param mtu the size of the largest packet, in bytes
 * @param master the bridge that it is part of; empty for none
 * @param mac its own hardware address; empty for any
 * @param addresses its own IP addresses
 * @param remotes the address of the node behind which each hardware address is found
 * @param neighbours the hardware address of each IP address
 */
record VxlanDevice(
    String name,
    long id,
    String local,
    int mtu,
    String master,
    String mac,
    Set<Address> addresses,
    Map<String, String> remotes,
    Map<String, String> neighbours) {
  /** Marks the devices that belong to Skep. */
  static final String ALIAS = "io.skep";

  static boolean isOurs(Link device) {
    return device.vxlan() != null && device.alias().equals(ALIAS);
  }

  boolean hasIpv6() {
    return addresses.stream().anyMatch(Address::isIpv6);
  }

  /** The MTU of the device itself. If IPv6 needs more than passes, the routes of IPv4 say less. */
  int deviceMtu() {
    return hasIpv6() ? Math.max(mtu, PacketSizes.LEAST_FOR_IPV6) : mtu;
  }

  Links.Vxlan vxlan(int port) {
    return new Links.Vxlan(id, port, local);
  }

  /** Whether only the entries of its tables differ from those of another one. */
  boolean hasFrameOf(VxlanDevice other) {
    return bare().equals(other.bare());
  }

  private VxlanDevice bare() {
    return with(Map.of(), Map.of());
  }

  private VxlanDevice with(Map<String, String> remotes, Map<String, String> neighbours) {
    return new VxlanDevice(name, id, local, mtu, master, mac, addresses, remotes, neighbours);
  }

  /** Returns the device with only those entries that another one lacks. */
  VxlanDevice without(VxlanDevice other) {
    return with(
        Ruleset.without(remotes, other.remotes), Ruleset.without(neighbours, other.neighbours));
  }

  /** The entries of its own tables, and those that lead its bridge to it. */
  Set<Neighbour> entries(int index) {
    Set<Neighbour> entries = new HashSet<>();
    remotes.forEach(
        (each, node) -> {
          entries.add(new Neighbour(Neighbour.Table.VXLAN, index, each, node));
          if (!master.isEmpty()) {
            entries.add(new Neighbour(Neighbour.Table.BRIDGE, index, each, ""));
          }
        });
    neighbours.forEach(
        (address, each) ->
            entries.add(new Neighbour(Neighbour.Table.ADDRESSES, index, each, address)));
    return entries;
  }
}
