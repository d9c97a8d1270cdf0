package io.skep.agent.data;

import io.skep.model.data.FoundVolume;
import java.io.IOException;
import java.util.Optional;

/** Reads this host's local volumes and the ID file stored beside each one's data. Methods block. */
public interface VolumeDisk {
  /** Drops the cached location of the volumes, which may change when Docker Engine restarts. */
  default void invalidateCache() {}

  FoundVolume inspect(String name) throws IOException;

  /**
   * Gives a volume an ID unless it has a valid one. Does nothing if the volume does not exist or
   * cannot be read. The flag says that the volume was seen with files while no container used it,
   * so that finding it empty later means data loss.
   */
  FoundVolume mark(String name, boolean filledWhileIdle) throws IOException;

  /** Returns the host that the volume was moved to; empty if none, or if it was used here since. */
  Optional<String> movedTo(String name) throws IOException;

  /** Whether the volume has files of a database that does not lock them against a second use. */
  boolean holdsDatabase(String name);
}
