package io.skep.model.inventory;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks a node which of these volumes, host paths and ports it has, and which containers use them.
 *
 * @param ports such as {@code 80/tcp}
 * @param projects Compose projects, by name or directory
 * @param services IDs of services whose containers to report, for their anonymous volumes
 * @param networks names of engine-local networks, or subnets that such networks may overlap
 * @param takeOver whether a deployment is going to replace the projects' containers
 */
public record InventoryQuery(
    List<String> volumes,
    List<String> paths,
    List<String> ports,
    List<String> projects,
    List<String> services,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> networks,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean takeOver) {
  /** Limits the volumes, paths and networks, because each costs an engine call on every node. */
  public static final int MAX_ITEMS = 2_000;

  public InventoryQuery {
    volumes = sorted(volumes);
    paths = sorted(paths);
    ports = sorted(ports);
    projects = sorted(projects);
    services = sorted(services);
    networks = networks == null ? List.of() : sorted(networks);
  }

  public InventoryQuery(
      List<String> volumes,
      List<String> paths,
      List<String> ports,
      List<String> projects,
      List<String> services) {
    this(volumes, paths, ports, projects, services, List.of(), false);
  }

  private static List<String> sorted(Collection<String> all) {
    return all.stream().distinct().sorted().toList();
  }

  /** Returns a query for these volumes, and the containers that write to them. */
  public static InventoryQuery ofVolumes(Collection<String> volumes) {
    return new InventoryQuery(List.copyOf(volumes), List.of(), List.of(), List.of(), List.of());
  }

  /** Returns a query for these volumes and absolute paths, and the containers writing to them. */
  public static InventoryQuery ofSources(Collection<String> sources) {
    return new InventoryQuery(
        sources.stream().filter(source -> !source.startsWith("/")).toList(),
        sources.stream().filter(source -> source.startsWith("/")).toList(),
        List.of(),
        List.of(),
        List.of());
  }

  public boolean hasNoCriteria() {
    return Stream.of(volumes, paths, ports, projects, services, networks).allMatch(List::isEmpty);
  }

  /** Returns an error message if the query is too large; otherwise empty. */
  public Optional<String> checkSize() {
    int count = volumes.size() + paths.size() + networks.size();
    return count > MAX_ITEMS
        ? Optional.of(
            "volumes and host paths: %d (expected: at most %d)".formatted(count, MAX_ITEMS))
        : Optional.empty();
  }

  public boolean isOfProject(FoundContainer container) {
    return projects.contains(container.project()) || projects.contains(container.directory());
  }

  /** Whether the container matches a queried project or port, or writes to queried storage. */
  public boolean matches(FoundContainer container) {
    return isOfProject(container)
        || container.ports().stream().anyMatch(port -> ports.contains(port.port()))
        || container.mounts().stream()
            .filter(FoundContainer.Mounted::writable)
            .anyMatch(
                mount ->
                    volumes.contains(mount.source()) || paths.stream().anyMatch(mount::overlaps));
  }
}
