package io.skep.external.csi;

import java.nio.file.Path;

/**
 * The socket of a CSI volume driver, and the directories in which it mounts volumes, as the driver
 * sees them. {@code hostPublishDir} is the publish directory as the Docker Engine sees it. If the
 * driver uses the host's own paths, Skep must create the directories.
 */
public record DriverPaths(
    String name,
    Path socket,
    Path stagingDir,
    Path publishDir,
    Path hostPublishDir,
    boolean usesHostPaths) {

  /** Returns the paths of a driver that runs on the host, or has this host directory mounted. */
  public static DriverPaths ofSocket(String name, Path socket, Path directory) {
    Path publishDir = directory.resolve("published");
    return new DriverPaths(name, socket, directory.resolve("staged"), publishDir, publishDir, true);
  }

  /**
   * Returns the paths of a managed Docker plugin. They are those that Docker Swarm uses, which
   * plugins expect. The engine's layout below its data root is not a stable interface.
   *
   * @param propagatedMount the plugin's PropagatedMount, whose mounts are visible on the host
   * @param pluginDir the engine's directory for the plugin
   */
  public static DriverPaths ofPlugin(
      String name, Path socket, Path propagatedMount, Path pluginDir) {
    Path defaultDir = Path.of("/data/published");
    Path publishDir = defaultDir.startsWith(propagatedMount) ? defaultDir : propagatedMount;
    return new DriverPaths(
        name,
        socket,
        Path.of("/data/staged"),
        publishDir,
        pluginDir.resolve("propagated-mount").resolve(propagatedMount.relativize(publishDir)),
        false);
  }
}
