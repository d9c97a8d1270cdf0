package io.skep.testbed.csi;

import java.nio.file.Path;
import java.util.Collection;

/** Mounts the folders of volumes on one host. The defaults do nothing, for tests without a host. */
interface Mounter {

  default void mount(Path folder, String path, boolean readOnly) {}

  default void unmount(String path) {}

  /** Whether a mount is still there; restarts of plugin, engine and host take mounts away. */
  default boolean isMounted(Path folder, String path) {
    return true;
  }

  /** Whether a container has the folder, which is any mount but those at the driver's own paths. */
  default boolean isUsed(Path folder, Collection<String> own) {
    return false;
  }

  /** Makes sure that nothing on the host writes to the folder through its present mounts. */
  default void fence(Path folder) {}
}
