package io.skep.model.inventory;

import java.util.List;

/**
 * A container that a node has found on its Docker Engine.
 *
 * @param restart its restart policy in Docker CLI syntax, such as {@code on-failure:3}; {@code no}
 *     if it has exited without the failure that would restart it
 * @param project its Compose project; empty if it has none
 * @param directory the directory with that project's files
 * @param service its Compose service, or the service ID if it belongs to a task
 * @param slot its replica number in that service
 */
public record FoundContainer(
    String id,
    String name,
    String image,
    boolean running,
    String restart,
    String project,
    String directory,
    String service,
    long slot,
    List<Mounted> mounts,
    List<BoundPort> ports) {
  /** A mount of the container; {@code source} is a volume's name or a host path. */
  public record Mounted(String source, String target, boolean writable) {
    /** Whether Docker Engine generated the volume's name. */
    public boolean anonymous() {
      return source.matches("[0-9a-f]{64}");
    }

    /** Whether the source equals the path, or one of the two lies within the other. */
    public boolean overlaps(String path) {
      return source.equals(path) || source.startsWith(path + "/") || path.startsWith(source + "/");
    }
  }

  public FoundContainer {
    mounts = List.copyOf(mounts);
    ports = List.copyOf(ports);
  }

  /** Whether the container runs, or will run when its engine next starts. */
  public boolean mayRun() {
    return running || restart.equals("always") || restart.startsWith("on-failure");
  }
}
