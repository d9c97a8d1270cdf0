package io.skep.model.inventory;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * What a node has of the things in an {@link InventoryQuery}.
 *
 * @param paths those that exist
 * @param containers those that are no tasks of this node, and those of the services asked for
 * @param listeners the ports at which programs of the host listen, except for its tasks
 * @param networks those that exist, and the subnets that are in use
 * @param links how containers depend on the networks that were asked for, and in a take-over on the
 *     networks and containers of the projects
 * @param files in a take-over: what the projects' containers have outside of their mounts
 */
public record Inventory(
    List<Volume> volumes,
    List<String> paths,
    List<FoundContainer> containers,
    List<BoundPort> listeners,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> networks,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Link> links,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<OwnFiles> files) {
  /** With more containers than this, a node refuses to answer, as a part would mislead. */
  public static final int MOST_CONTAINERS = 1_000;

  /**
   * A volume that exists.
   *
   * @param remote whether its data are elsewhere than on the node's disk
   * @param project the Compose project that has created it; empty if none has
   */
  public record Volume(String name, boolean remote, String project) {}

  /**
   * A container that is in a network of the engine, or in a namespace of another container.
   *
   * @param container its name
   * @param service the service of its task; empty for a plain container
   * @param network the network's name; empty for a namespace
   * @param owner the ID of the container with the namespace; empty for a network
   */
  public record Link(String container, String service, String network, String owner) {}

  /**
   * The files that a container has added to its image or changed.
   *
   * @param container its ID
   * @param paths the first few
   * @param count how many there are; -1 if the engine has not said so in time
   */
  public record OwnFiles(String container, List<String> paths, int count) {}

  /** Copies the lists. */
  public Inventory {
    volumes = List.copyOf(volumes);
    paths = List.copyOf(paths);
    containers = List.copyOf(containers);
    listeners = List.copyOf(listeners);
    networks = networks == null ? List.of() : List.copyOf(networks);
    links = links == null ? List.of() : List.copyOf(links);
    files = files == null ? List.of() : List.copyOf(files);
  }

  /** One without networks. */
  public Inventory(
      List<Volume> volumes,
      List<String> paths,
      List<FoundContainer> containers,
      List<BoundPort> listeners) {
    this(volumes, paths, containers, listeners, List.of(), List.of(), List.of());
  }

  /** Returns the volume with this name. */
  public Optional<Volume> volume(String name) {
    return volumes.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  /** Whether a volume with this name exists, or this path. */
  public boolean has(String source) {
    return paths.contains(source) || volume(source).isPresent();
  }
}
