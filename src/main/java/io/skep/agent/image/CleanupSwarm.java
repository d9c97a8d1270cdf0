package io.skep.agent.image;

import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** The queries and reports that a node's image cleanup sends to the swarm. */
public interface CleanupSwarm {
  /** Whether this node is in a swarm, and not locked. */
  boolean isMember();

  /**
   * Returns the IDs of the given images that services need (up to {@code keep} distinct images for
   * each service), as of a time after this call began. Throws if no leader responds.
   */
  Set<String> neededImageIds(List<LocalImage> images, int keep)
      throws IOException, InterruptedException;

  /** Runs the removal of an image, and records it in the swarm's log unless the engine refuses. */
  void removeAndRecord(PulledImage image, DiskUse disk, Runnable removal);
}
