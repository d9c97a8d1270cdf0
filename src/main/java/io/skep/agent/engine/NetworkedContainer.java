package io.skep.agent.engine;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A running container in networks that were made for the swarm.
 *
 * @param task the id of its task; empty for a plain container
 * @param pid its first process, through which its network namespace is found
 * @param addresses its IPv4 addresses by the network's id in the swarm; {@link NetworkEngine#MESH}
 *     stands for the bridge of the routing mesh, or else for the gateway bridge
 * @param addresses6 its IPv6 addresses in the same way; see also {@link OverlayNames#meshAddress6}
 * @param macs the hardware address of each of its IPv4 addresses
 * @param all its addresses in all networks, but for the engine's own internal ones
 * @param resolved whether it was created to ask this node for names
 * @param nameservers those that its user asked for; empty for the host's
 * @param links the names that its {@code --link} options stand for, by their aliases in lower case
 * @param resolver the address at which it was created to ask this node for names; empty for none
 * @param gatewayNames those by which the engine knows it in the gateway network; empty outside
 * @param localNetworks the names of its networks that are no overlays, if it is in the gateway
 *     network
 */
public record NetworkedContainer(
    String id,
    String name,
    String task,
    long pid,
    Map<String, String> addresses,
    Map<String, String> addresses6,
    Map<String, String> macs,
    Set<String> all,
    boolean resolved,
    List<String> nameservers,
    Map<String, String> links,
    String resolver,
    List<String> gatewayNames,
    List<String> localNetworks) {
  /** Copies the collections. */
  public NetworkedContainer {
    addresses = Map.copyOf(addresses);
    addresses6 = Map.copyOf(addresses6);
    macs = Map.copyOf(macs);
    all = Set.copyOf(all);
    nameservers = List.copyOf(nameservers);
    links = Map.copyOf(links);
    gatewayNames = List.copyOf(gatewayNames);
    localNetworks = List.copyOf(localNetworks);
  }

  /** Returns the container with another {@link #resolver}. */
  public NetworkedContainer withResolver(String other) {
    return new NetworkedContainer(
        id,
        name,
        task,
        pid,
        addresses,
        addresses6,
        macs,
        all,
        resolved,
        nameservers,
        links,
        other,
        gatewayNames,
        localNetworks);
  }
}
