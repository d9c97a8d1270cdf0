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
   * DNS server first. Labels record that address and the servers that the user requested. {@code
   * overlays} must not be empty.
   */
  public static void addTo(
      ObjectNode container, List<EngineOverlay> overlays, boolean hasOtherNetworks) {
    ObjectNode labels = container.withObjectProperty("Labels");
    ObjectNode hostConfig = container.withObjectProperty("HostConfig");
    List<String> requestedServers =
        hostConfig.path("Dns").valueStream().map(JsonNode::asText).toList();
    if (!skepServerIn(labels, requestedServers, Set.of()).isEmpty()) {
      requestedServers = userServers(labels); // The settings were copied from another container.
    }
    List<String> servers = EngineOverlay.nameServers(overlays, hasOtherNetworks, requestedServers);
    servers.forEach(hostConfig.putArray("Dns")::add);
    // Tasks and --rm containers are not expected to join a local network later.
    boolean staysInternal =
        !hasOtherNetworks
            && overlays.stream().allMatch(each -> each.network().internal())
            && (labels.has(TaskLabels.TASK_ID) || hostConfig.path("AutoRemove").asBoolean());
    if (staysInternal) {
      ipv4MappedAddress(servers.getFirst()).ifPresent(hostConfig.withArrayProperty("Dns")::add);
    }
    labels.put(TaskLabels.DNS_SERVER, servers.getFirst());
    // Even an empty value is set, to override a label inherited from a committed image.
    if (!requestedServers.isEmpty() || !labels.has(TaskLabels.TASK_ID)) {
      labels.put(TaskLabels.NAME_SERVERS, String.join(",", requestedServers));
    }
  }

  /**
   * Returns the server's IPv4-mapped IPv6 address, which bypasses the engine's DNS proxy because
   * engines leave IPv6 servers in {@code resolv.conf}. Some engines forward no queries from a
   * container with only internal networks (CVE-2024-29018), so lookups would fail until the node
   * has installed its DNS redirect rules. Not for a container that may join a local network later:
   * musl queries all servers in parallel, and this one does not know that network's names.
   */
  private static Optional<String> ipv4MappedAddress(String server) {
    return Ipv4Block.address(server)
        .map(bits -> "::ffff:%x:%x".formatted(bits >> 16, bits & 0xffff));
  }

  /**
   * Returns the address of this node's DNS server among a container's name servers ({@code dns});
   * empty for none. Skep 0.2.0 did not label its tasks and standalone containers with the address.
   */
  public static String skepServerIn(
      JsonNode labels, List<String> dns, Set<String> legacyAddresses) {
    String first = dns.isEmpty() ? "" : dns.getFirst();
    boolean isLegacy =
        dns.size() == 1
            && (first.equals(OverlayNames.NAME_SERVER) || legacyAddresses.contains(first))
            && (labels.has(TaskLabels.TASK_ID) || labels.has(TaskLabels.STANDALONE_KEY));
    return isLegacy || first.equals(labels.path(TaskLabels.DNS_SERVER).asText()) ? first : "";
  }

  /**
   * Returns the gateway addresses of an internal overlay created by Skep 0.2.0, whose containers
   * use them for DNS without a label that says so. Empty for any other network.
   */
  public static List<String> legacyAddresses(JsonNode network) {
    List<String> gateways = new ArrayList<>();
    if (OverlayNames.isOverlayBridge(
            network.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText())
        && network.path("Internal").asBoolean()
        && !network.path("Labels").has(TaskLabels.NETWORK_INTERNAL)) {
      network.at("/IPAM/Config").forEach(pool -> gateways.add(pool.path("Gateway").asText()));
    }
    return gateways;
  }

  public static List<String> userServers(JsonNode labels) {
    String servers = labels.path(TaskLabels.NAME_SERVERS).asText("");
    return servers.isEmpty() ? List.of() : List.of(servers.split(","));
  }
}
