package io.skep.model.inventory;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * A node's response to an {@link InventoryQuery}: which of the queried things it has. A takeover is
 * a deployment that replaces the containers of a running Compose project.
 *
 * @param paths the queried paths that exist
 * @param containers matching containers that are not this node's tasks, and those of the queried
 *     services
 * @param listeners the ports on which host programs other than tasks listen
 * @param networks the queried networks that exist, and the subnets in use
 * @param links the containers that depend on the queried networks, and in a takeover on the
 *     projects' networks and containers
 * @param files in a takeover, the files that the projects' containers have outside their mounts
 */
public record Inventory(
    List<Volume> volumes,
    List<String> paths,
    List<FoundContainer> containers,
    List<BoundPort> listeners,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> networks,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Link> links,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<OwnFiles> files) {
  /** Above this, a node refuses the query, because a partial response would mislead. */
  public static final int MAX_CONTAINERS = 1_000;

  /**
   * An existing volume; {@code remote} if its data is not on the node's disk. {@code project} is
   * the Compose project that created it, or empty.
   */
  public record Volume(String name, boolean remote, String project) {}

  /**
   * A container's membership in an engine network, or in another container's namespace.
   *
   * @param container the container's name
   * @param service the service of its task; empty for a standalone container
   * @param network the network's name; empty for a namespace
   * @param owner the ID of the container that owns the namespace; empty for a network
   */
  public record Link(String container, String service, String network, String owner) {}

  /**
   * The first few {@code paths} that a container (by ID) has added or changed in its writable
   * layer. {@code count} is their total, or -1 if the engine did not respond in time.
   */
  public record OwnFiles(String container, List<String> paths, int count) {}

  public Inventory {
    volumes = List.copyOf(volumes);
    paths = List.copyOf(paths);
    containers = List.copyOf(containers);
    listeners = List.copyOf(listeners);
    networks = networks == null ? List.of() : List.copyOf(networks);
    links = links == null ? List.of() : List.copyOf(links);
    files = files == null ? List.of() : List.copyOf(files);
  }

  public Inventory(
      List<Volume> volumes,
      List<String> paths,
      List<FoundContainer> containers,
      List<BoundPort> listeners) {
    this(volumes, paths, containers, listeners, List.of(), List.of(), List.of());
  }

  public Optional<Volume> volume(String name) {
    return volumes.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Whether the node has this volume or host path. */
  public boolean has(String source) {
    return paths.contains(source) || volume(source).isPresent();
  }
}
