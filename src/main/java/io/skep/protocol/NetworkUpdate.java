package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.spec.PortConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The network state that a node needs to connect its containers: all of it, or only the changes. A
 * later value of an object replaces the earlier one.
 *
 * @param version the log index of the last event that the update includes
 * @param complete whether the update replaces everything that was sent before
 * @param more whether another part with the same version follows
 * @param port the UDP port of overlay networks on all nodes
 * @param removed the IDs of removed objects of any kind
 */
public record NetworkUpdate(
    long version,
    boolean complete,
    boolean more,
    int port,
    List<Peer> nodes,
    List<OverlayNetwork> networks,
    List<ServiceEndpoint> services,
    List<TaskEndpoint> tasks,
    List<String> removed) {
  public NetworkUpdate {
    nodes = List.copyOf(nodes);
    networks = List.copyOf(networks);
    services = List.copyOf(services);
    tasks = List.copyOf(tasks);
    removed = List.copyOf(removed);
  }

  @JsonIgnore
  public boolean isEmpty() {
    return !complete
        && nodes.isEmpty()
        && networks.isEmpty()
        && services.isEmpty()
        && tasks.isEmpty()
        && removed.isEmpty();
  }

  /**
   * A node of the swarm.
   *
   * @param address the node's address for overlay traffic
   * @param number the node's number in the routing mesh, from 1
   * @param down whether the node's tasks must get no connections
   * @param tunnelKey the node's WireGuard public key, in base64; empty if it cannot take part in
   *     encrypted networks
   * @param silent whether the node has stopped answering, but is not down yet
   * @param mtu the MTU of the device with that address, capped at the default; 0 in older swarms
   */
  public record Peer(
      String id,
      String name,
      String address,
      int number,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean down,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String tunnelKey,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean silent,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int mtu) {
    public Peer {
      tunnelKey = Objects.requireNonNullElse(tunnelKey, "");
    }

    public Peer(
        String id,
        String name,
        String address,
        int number,
        boolean down,
        String tunnelKey,
        boolean silent) {
      this(id, name, address, number, down, tunnelKey, silent, 0);
    }

    public Peer(
        String id, String name, String address, int number, boolean down, String tunnelKey) {
      this(id, name, address, number, down, tunnelKey, false);
    }
  }

  /**
   * A service that has DNS names in networks, or published ports.
   *
   * @param virtualIps by network, without prefix length; with none, the name resolves to the tasks
   * @param aliases the service's other names, by network; has a key for each of its networks
   * @param ports the ports published in the routing mesh
   * @param masquerade whether the tasks see the address of a node instead of the client's
   * @param publishing the service's labels that begin with {@link #PUBLISH_LABEL_PREFIX}, prefix
   *     included
   */
  public record ServiceEndpoint(
      String id,
      String name,
      Map<String, String> virtualIps,
      Map<String, List<String>> aliases,
      List<PortConfig> ports,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean masquerade,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> publishing) {
    /** The prefix of the labels that say on which addresses ports are published. */
    public static final String PUBLISH_LABEL_PREFIX = "io.skep.publish.";

    public ServiceEndpoint {
      virtualIps = Immutable.sortedOrEmpty(virtualIps);
      aliases = Immutable.sortedOrEmpty(aliases);
      ports = List.copyOf(ports);
      publishing = Immutable.sortedOrEmpty(publishing);
    }

    public ServiceEndpoint(
        String id,
        String name,
        Map<String, String> virtualIps,
        Map<String, List<String>> aliases,
        List<PortConfig> ports,
        boolean masquerade) {
      this(id, name, virtualIps, aliases, ports, masquerade, Map.of());
    }
  }

  /**
   * A task, or a standalone container, in overlay networks.
   *
   * @param name the name of the container
   * @param service the ID of the task's service; empty for a standalone container
   * @param addresses by network, without prefix length
   * @param aliases the other names of the container, such as the host name and the short ID
   * @param ready whether the container takes connections
   */
  public record TaskEndpoint(
      String id,
      String name,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> aliases,
      String service,
      String node,
      Map<String, String> addresses,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ready) {
    private static final int SHORT_ID_LENGTH = 12;

    public TaskEndpoint {
      aliases = aliases == null ? List.of() : List.copyOf(aliases);
      addresses = Immutable.sortedOrEmpty(addresses);
    }

    /** Returns the short container ID, which is a DNS name and the default host name. */
    public static String shortId(String container) {
      return container.substring(0, Math.min(SHORT_ID_LENGTH, container.length()));
    }

    /** Returns the endpoint ID of a standalone container in a network. */
    public static String standaloneId(String network, String container) {
      return container + " " + network;
    }

    /** Returns a standalone container's ID, or its temporary key if it had no ID when attached. */
    public String container() {
      return id.substring(id.indexOf('.') + 1, Math.max(id.indexOf('.') + 1, id.indexOf(' ')));
    }
  }
}
