package io.skep.agent.engine;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A running container in the swarm's networks, as the node's routing and DNS see it.
 *
 * @param task the task ID; empty for a standalone container
 * @param pid the PID of its first process, used to find its network namespace
 * @param addresses IPv4 addresses by swarm network ID; the key {@link
 *     NetworkEngine#MESH_NETWORK_ID} stands for the routing mesh's bridge, or else for the gateway
 *     network ({@code docker_gwbridge})
 * @param addresses6 IPv6 addresses with the same keys; see also {@link OverlayNames#meshAddress6}
 * @param macs the MAC address for each IPv4 address
 * @param all the addresses in all networks, except internal networks outside the swarm
 * @param resolved whether the container was created to use this node's DNS server
 * @param nameservers the name servers that the user requested; empty to use the host's
 * @param links the targets of {@code --link} options, by lower-case alias
 * @param resolver the address of this node's DNS server in its settings; empty for none
 * @param gatewayNames its DNS names in the gateway network; empty if it is not in that network
 * @param localNetworks its non-overlay networks, if it is in the gateway network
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

  public NetworkedContainer withResolver(String newResolver) {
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
        newResolver,
        gatewayNames,
        localNetworks);
  }
}
