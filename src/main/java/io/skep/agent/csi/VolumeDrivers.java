package io.skep.agent.csi;

import java.util.List;

/** The drivers on this host. Thread-safe; the methods block. */
public interface VolumeDrivers {
  /** Those of a host that has none. */
  VolumeDrivers NONE =
      new VolumeDrivers() {
        @Override
        public List<String> names() {
          return List.of();
        }

        @Override
        public VolumeDriver open(String name, long deadline) {
          throw new DriverException("driver " + name + " is not installed");
        }
      };

  /** Returns the names of those that can mount volumes here. */
  List<String> names();

  /**
   * Returns the places of those that are enabled plugins of the engine, without calling them.
   *
   * @throws DriverException if the engine does not tell
   */
  default List<DriverPlace> pluginPlaces() {
    return List.of();
  }

  /**
   * Connects to a driver.
   *
   * @param deadline by {@link System#nanoTime}; nothing is sent after it
   * @throws DriverException if there is no such driver
   */
  VolumeDriver open(String name, long deadline);
}
