package io.skep.model.inventory;

import java.util.List;

/**
 * A container on a node.
 *
 * @param restart its restart policy as the engine's client writes it, such as {@code on-failure:3};
 *     {@code no} if it has ended without the failure that this needs
 * @param project its Compose project; empty if it has none
 * @param directory where the files of that project are
 * @param service its service in that project, or the id of a task's service
 * @param slot its number in that service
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
  /**
   * A volume or a host path in a container.
   *
   * @param source the volume's name, or the path
   */
  public record Mounted(String source, String target, boolean writable) {
    /** Whether the engine has made up the volume's name. */
    public boolean anonymous() {
      return source.matches("[0-9a-f]{64}");
    }

    /** Whether it is this path, or one of the two lies within the other. */
    public boolean overlaps(String path) {
      return source.equals(path) || source.startsWith(path + "/") || path.startsWith(source + "/");
    }
  }

  /** Copies the lists. */
  public FoundContainer {
    mounts = List.copyOf(mounts);
    ports = List.copyOf(ports);
  }

  /** Whether it runs, or will when its engine starts the next time. */
  public boolean mayRun() {
    return running || restart.equals("always") || restart.startsWith("on-failure");
  }
}
