package io.skep.model.inventory;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node is asked about. It answers with nothing else.
 *
 * @param volumes names of volumes
 * @param paths absolute paths of the host
 * @param ports such as {@code 80/tcp}
 * @param projects Compose projects, by their names or directories
 * @param services the ids of services whose containers are wanted for their anonymous volumes
 * @param networks names of the engine's own networks, or subnets that these may overlap
 * @param takeOver whether the containers of the projects are to be replaced
 */
public record InventoryQuery(
    List<String> volumes,
    List<String> paths,
    List<String> ports,
    List<String> projects,
    List<String> services,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> networks,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean takeOver) {
  /** How many volumes and paths one query may have; each is a call to every node's engine. */
  public static final int MOST = 2_000;

  /** Sorts the lists. */
  public InventoryQuery {
    volumes = sorted(volumes);
    paths = sorted(paths);
    ports = sorted(ports);
    projects = sorted(projects);
    services = sorted(services);
    networks = networks == null ? List.of() : sorted(networks);
  }

  /** A query for no networks. */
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

  /** Asks for these volumes, and the containers that write to them. */
  public static InventoryQuery ofVolumes(Collection<String> volumes) {
    return new InventoryQuery(List.copyOf(volumes), List.of(), List.of(), List.of(), List.of());
  }

  /** Asks for these volumes and absolute paths, and the containers that write to them. */
  public static InventoryQuery ofSources(Collection<String> sources) {
    return new InventoryQuery(
        sources.stream().filter(source -> !source.startsWith("/")).toList(),
        sources.stream().filter(source -> source.startsWith("/")).toList(),
        List.of(),
        List.of(),
        List.of());
  }

  /** Whether there is nothing to ask. */
  public boolean asksNothing() {
    return Stream.of(volumes, paths, ports, projects, services, networks).allMatch(List::isEmpty);
  }

  /** Returns in words how it exceeds its limit; empty if it does not. */
  public Optional<String> excess() {
    int count = volumes.size() + paths.size() + networks.size();
    return count > MOST
        ? Optional.of("volumes and host paths: %d (expected: at most %d)".formatted(count, MOST))
        : Optional.empty();
  }

  /** Whether a container belongs to one of the projects. */
  public boolean isOfProject(FoundContainer container) {
    return projects.contains(container.project()) || projects.contains(container.directory());
  }

  /** Whether a container writes to, publishes or belongs to something that is asked for. */
  public boolean concerns(FoundContainer container) {
    return isOfProject(container)
        || container.ports().stream().anyMatch(port -> ports.contains(port.port()))
        || container.mounts().stream()
            .filter(FoundContainer.Mounted::writable)
            .anyMatch(
                mount ->
                    volumes.contains(mount.source()) || paths.stream().anyMatch(mount::overlaps));
  }
}
