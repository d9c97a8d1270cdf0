package io.skep.agent.csi;

import java.nio.file.Path;

/**
 * Where a driver listens, and where it mounts volumes.
 *
 * @param staged the folder for staging, as the driver sees it
 * @param published the folder for publishing, as the driver sees it
 * @param onHost the latter as the engine sees it
 * @param sharesPaths whether the driver sees this host's folders, which must then be made for it
 */
public record DriverPlace(
    String name, Path socket, Path staged, Path published, Path onHost, boolean sharesPaths) {

  /** Returns the place of a driver that runs on the host, or has this folder mounted from it. */
  public static DriverPlace ofSocket(String name, Path socket, Path folder) {
    Path published = folder.resolve("published");
    return new DriverPlace(name, socket, folder.resolve("staged"), published, published, true);
  }

  /**
   * Returns the place of a managed plugin. These are the paths that Swarm uses, which plugins
   * expect; the engine's layout below its data root is no promised interface.
   *
   * @param propagated the plugin's folder whose mounts the host sees
   * @param own the engine's folder of the plugin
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
