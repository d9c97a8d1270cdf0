package io.skep.agent.csi;

import java.nio.file.Path;

/**
 * The socket of a CSI volume driver, and the directories in which it mounts volumes.
 *
 * @param staged the staging directory, as the driver sees it
 * @param published the publish directory, as the driver sees it
 * @param onHost the publish directory, as the Docker Engine sees it
 * @param sharesPaths whether the driver uses the host's directories, which Skep must then create
 */
public record DriverPlace(
    String name, Path socket, Path staged, Path published, Path onHost, boolean sharesPaths) {

  /** Returns the paths of a driver that runs on the host, or has this host directory mounted. */
  public static DriverPlace ofSocket(String name, Path socket, Path folder) {
    Path published = folder.resolve("published");
    return new DriverPlace(name, socket, folder.resolve("staged"), published, published, true);
  }

  /**
   * Returns the paths of a managed Docker plugin. They are those that Docker Swarm uses, which
   * plugins expect. The engine's layout below its data root is not a stable interface.
   *
   * @param propagated the plugin's PropagatedMount, whose mounts are visible on the host
   * @param own the engine's directory for the plugin
   */
  public static DriverPlace ofPlugin(String name, Path socket, Path propagated, Path own) {
    Path usual = Path.of("/data/published");
    Path published = usual.startsWith(propagated) ? usual : propagated;
    return new DriverPlace(
        name,
        socket,
        Path.of("/data/staged"),
        published,
        own.resolve("propagated-mount").resolve(propagated.relativize(published)),
        false);
  }
}
