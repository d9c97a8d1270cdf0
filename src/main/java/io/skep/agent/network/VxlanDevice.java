package io.skep.agent.network;

import java.util.HashSet;
import java.util.List;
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
 * @param addresses its own IP addresses, with prefix lengths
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
    Set<String> addresses,
    Map<String, String> remotes,
    Map<String, String> neighbours) {
  /** Marks the devices that belong to Skep. */
  static final String ALIAS = "io.skep";

  /**
   * Hosts track the packets between nodes as connections, one for each source port. These 64 spread
   * the load over queues and links, and spare a new entry for each connection of a container.
   */
  private static final String SOURCE_PORTS = "49152 49216";

  /** The commands that create the device, without its tables. */
  List<String> creation(int port) {
    boolean bridged = !master.isEmpty();
    String add =
        "ip link add %s%s mtu %d type vxlan id %d dstport %d srcport %s%s nolearning%s ttl 64"
            .formatted(
                name,
                mac.isEmpty() ? "" : " address " + mac,
                mtu,
                id,
                port,
                SOURCE_PORTS,
                local.isEmpty() ? "" : " local " + local,
                bridged ? " proxy" : "");
    // Marked at once: if its bridge has just gone, the next step fails, and it must be found again.
    String mark = "ip link set " + name + " alias " + ALIAS;
    String up = "ip link set " + name + (bridged ? " master " + master : "") + " up";
    return bridged
        ? List.of(add, mark, up, "bridge link set dev " + name + " learning off")
        : List.of(add, mark, up);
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

  /** The entries of its forwarding tables: its own, with the remote node, and the bridge's. */
  Set<String> forwarding() {
    Set<String> entries = new HashSet<>();
    remotes.forEach(
        (each, node) -> {
          entries.add(each + " dst " + node);
          if (!master.isEmpty()) {
            entries.add(each);
          }
        });
    return entries;
  }

  /** Its entries in the table of neighbours. */
  Set<String> neighbourEntries() {
    Set<String> entries = new HashSet<>();
    neighbours.forEach((address, each) -> entries.add(address + " lladdr " + each));
    return entries;
  }
}
