package io.skep.agent.data;

import io.skep.model.data.FoundVolume;
import java.io.IOException;
import java.util.Optional;

/** The local volumes of this host, with the IDs that are stored beside their files. Blocks. */
public interface VolumeDisk {
  /** Forgets where the engine keeps its volumes, which may have changed with its last start. */
  default void refresh() {}

  /** Returns what the host has under this name. */
  FoundVolume look(String name) throws IOException;

  /**
   * Gives a volume an ID unless it has a valid one, and seals or unseals it. Does nothing if the
   * volume does not exist or cannot be reached.
   */
  FoundVolume mark(String name, boolean sealed) throws IOException;

  /** Returns the host to which a move has taken the volume; empty if it has been used since. */
  Optional<String> movedTo(String name) throws IOException;

  /** Whether the volume has the files of a database that does not keep a second container out. */
  boolean holdsDatabase(String name);
}
