package io.skep.agent.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.model.spec.Ipv4Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Puts this node's name server into a container's settings, and finds it there again. */
public final class NodeResolver {
  private NodeResolver() {}

  /**
   * Changes the body of {@code POST /containers/create}, so that the container asks this node
   * first. Labels tell its address from the servers that the user asked for.
   *
   * @param overlays at least one
   * @param others whether the container is in other networks too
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
    // An empty value overrides one that a committed image passes on.
    if (!users.isEmpty() || !labels.has(TaskLabels.TASK_ID)) {
      labels.put(TaskLabels.NAME_SERVERS, String.join(",", users));
    }
  }

  /**
   * Some engines forward no query of a container that has only internal networks (CVE-2024-29018),
   * so names would fail until it has its rules. They leave IPv6 servers in its {@code resolv.conf},
   * and so this form of an IPv4 address. It does not suit a container that may join a local network
   * later: musl asks all servers at once, and this one does not know the names there.
   */
  private static Optional<String> pastTheEngine(String server) {
    return Ipv4Block.address(server)
        .map(bits -> "::ffff:%x:%x".formatted(bits >> 16, bits & 0xffff));
  }

  /**
   * The address at which a container was created to ask this node for names; empty for none.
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
   * The gateways of an internal overlay with the old layout, at which its containers ask for names
   * without a label that says so. Empty for any other network of the engine.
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

  /** The name servers that the user of a container with these labels asked for. */
  public static List<String> usersServers(JsonNode labels) {
    String servers = labels.path(TaskLabels.NAME_SERVERS).asText("");
    return servers.isEmpty() ? List.of() : List.of(servers.split(","));
  }
}
