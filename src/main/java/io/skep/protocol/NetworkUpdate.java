package io.skep.protocol;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.spec.PortConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What nodes must know of the swarm to connect their containers: all of it, or what has changed.
 * Only the last value of each object counts.
 *
 * @param version the index of the last event that it includes
 * @param complete whether it replaces everything that was sent before
 * @param more whether another part with the same version follows
 * @param port the UDP port of overlay networks on all nodes
 * @param removed the ids of objects of any kind that are gone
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
  /** Copies the lists. */
  public NetworkUpdate {
    nodes = List.copyOf(nodes);
    networks = List.copyOf(networks);
    services = List.copyOf(services);
    tasks = List.copyOf(tasks);
    removed = List.copyOf(removed);
  }

  /** Whether it says nothing. */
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
   * @param address where it takes the traffic of overlay networks
   * @param number its number in the routing mesh, from 1
   * @param down whether its tasks must get no connections
   * @param tunnelKey its public key for WireGuard, in base64; empty if it cannot take part in
   *     encrypted networks
   * @param silent whether it has stopped answering, but is not down yet
   * @param mtu that of the device with its address, at most the usual one; 0 before format 4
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
    /** Takes an absent key as none. */
    public Peer {
      tunnelKey = Objects.requireNonNullElse(tunnelKey, "");
    }

    /** A node that tells no MTU. */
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

    /** A node that is not silent. */
    public Peer(
        String id, String name, String address, int number, boolean down, String tunnelKey) {
      this(id, name, address, number, down, tunnelKey, false);
    }
  }

  /**
   * A service with a name in networks, or with published ports.
   *
   * @param virtualIps by network, without prefix length; a service without one is resolved to its
   *     tasks
   * @param aliases its other names, by network; has a key for each of its networks
   * @param ports those in the routing mesh
   * @param masquerade whether its tasks see the address of a node in place of the client's
   * @param publishing the labels of the service that begin with {@link #PUBLISH_LABELS}, whole
   */
  public record ServiceEndpoint(
      String id,
      String name,
      Map<String, String> virtualIps,
      Map<String, List<String>> aliases,
      List<PortConfig> ports,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean masquerade,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> publishing) {
    /** How the labels begin that say on which addresses ports are published. */
    public static final String PUBLISH_LABELS = "io.skep.publish.";

    /** Copies the collections. */
    public ServiceEndpoint {
      virtualIps = Immutable.sortedOrEmpty(virtualIps);
      aliases = Immutable.sortedOrEmpty(aliases);
      ports = List.copyOf(ports);
      publishing = Immutable.sortedOrEmpty(publishing);
    }

    /** A service whose ports are published on every address. */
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
   * A task, or a plain container, in overlay networks.
   *
   * @param name of its container
   * @param service the id of its service; empty for a plain container
   * @param addresses by network, without prefix length
   * @param aliases the other names of its container, such as the host name and the short id
   * @param ready whether it takes connections
   */
  public record TaskEndpoint(
      String id,
      String name,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> aliases,
      String service,
      String node,
      Map<String, String> addresses,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ready) {
    private static final int SHORT_ID = 12;

    /** Copies the map. */
    public TaskEndpoint {
      aliases = aliases == null ? List.of() : List.copyOf(aliases);
      addresses = Immutable.sortedOrEmpty(addresses);
    }

    /** The part of a container's id that is one of its names, and its default host name. */
    public static String shortId(String container) {
      return container.substring(0, Math.min(SHORT_ID, container.length()));
    }

    /** The id of a plain container in a network. */
    public static String plain(String network, String container) {
      return container + " " + network;
    }

    /** The id that a plain container has on its node, or the key that stands for it. */
    public String container() {
      return id.substring(id.indexOf('.') + 1, Math.max(id.indexOf('.') + 1, id.indexOf(' ')));
    }
  }
}
