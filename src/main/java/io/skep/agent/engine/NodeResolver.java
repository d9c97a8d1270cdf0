package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.Ipv4Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Writes the address of this node's DNS server into a container's settings, and reads it back. */
public final class NodeResolver {
  private NodeResolver() {}

  /**
   * Changes the body of {@code POST /containers/create}, so that the container queries this node's
   * DNS server first. Labels record that address and the servers that the user requested.
   *
   * @param overlays must not be empty
   * @param others whether the container is also in other networks
   */
  public static void put(ObjectNode container, List<EngineOverlay> overlays, boolean others) {
    ObjectNode labels = container.withObjectProperty("Labels");
    ObjectNode host = container.withObjectProperty("HostConfig");
    List<String> users = host.path("Dns").valueStream().map(JsonNode::asText).toList();
    if (!of(labels, users, Set.of()).isEmpty()) {
      users = usersServers(labels); // The settings were copied from another container.
    }
    List<String> servers = EngineOverlay.nameServers(overlays, others, users);
    servers.forEach(host.putArray("Dns")::add);
    boolean staysClosed =
        !others
            && overlays.stream().allMatch(each -> each.network().internal())
            && (labels.has(TaskLabels.TASK_ID) || host.path("AutoRemove").asBoolean());
    if (staysClosed) {
      pastTheEngine(servers.getFirst()).ifPresent(host.withArrayProperty("Dns")::add);
    }
    labels.put(TaskLabels.RESOLVER, servers.getFirst());
    // Even an empty value is set, to override a label inherited from a committed image.
    if (!users.isEmpty() || !labels.has(TaskLabels.TASK_ID)) {
      labels.put(TaskLabels.NAME_SERVERS, String.join(",", users));
    }
  }

  /**
   * Returns the server's IPv4-mapped IPv6 address, which bypasses the engine's DNS proxy because
   * engines leave IPv6 servers in {@code resolv.conf}. Some engines forward no queries from a
   * container with only internal networks (CVE-2024-29018), so lookups would fail until the node
   * has installed its DNS redirect rules. Not for a container that may join a local network later:
   * musl queries all servers in parallel, and this one does not know that network's names.
   */
  private static Optional<String> pastTheEngine(String server) {
    return Ipv4Block.address(server)
        .map(bits -> "::ffff:%x:%x".formatted(bits >> 16, bits & 0xffff));
  }

  /**
   * Returns the address of this node's DNS server in a container's settings; empty for none.
   *
   * @param dns the container's name servers on the engine
   * @param oldAddresses see {@link #oldAddresses}
   */
  public static String of(JsonNode labels, List<String> dns, Set<String> oldAddresses) {
    String first = dns.isEmpty() ? "" : dns.getFirst();
    boolean old =
        dns.size() == 1
            && (first.equals(OverlayNames.NAME_SERVER) || oldAddresses.contains(first))
            && (labels.has(TaskLabels.TASK_ID) || labels.has(TaskLabels.CONTAINER));
    return old || first.equals(labels.path(TaskLabels.RESOLVER).asText()) ? first : "";
  }

  /**
   * Returns the gateway addresses of an internal overlay created by Skep 0.2.0, whose containers
   * use them for DNS without a label that says so. Empty for any other network.
   */
  public static List<String> oldAddresses(JsonNode network) {
    List<String> gateways = new ArrayList<>();
    if (OverlayNames.isOverlay(network.path("Options").path(OverlayNames.BRIDGE).asText())
        && network.path("Internal").asBoolean()
        && !network.path("Labels").has(TaskLabels.NETWORK_INTERNAL)) {
      network.at("/IPAM/Config").forEach(pool -> gateways.add(pool.path("Gateway").asText()));
    }
    return gateways;
  }

  /** Returns the name servers that the user requested, from a container's labels. */
  public static List<String> usersServers(JsonNode labels) {
    String servers = labels.path(TaskLabels.NAME_SERVERS).asText("");
    return servers.isEmpty() ? List.of() : List.of(servers.split(","));
  }
}
