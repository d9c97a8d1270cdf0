package io.skep.external.csi;

import java.util.List;

/** The CSI volume drivers on this host. Thread-safe; the methods block. */
public interface VolumeDrivers {
  VolumeDrivers NONE =
      new VolumeDrivers() {
        @Override
        public List<String> names() {
          return List.of();
        }

        @Override
        public VolumeDriver open(String name, long nanoTimeDeadline) {
          throw new DriverException("driver " + name + " is not installed");
        }
      };

  /** Returns the names of the drivers that can mount volumes on this host. */
  List<String> names();

  /**
   * Returns the paths of enabled Docker plugin drivers, without calling them. Throws {@link
   * DriverException} if the Docker Engine cannot list its plugins.
   */
  default List<DriverPaths> pluginPaths() {
    return List.of();
  }

  /** Connects to a driver; throws if it is missing. No request is sent after the deadline. */
  VolumeDriver open(String name, long nanoTimeDeadline);
}
