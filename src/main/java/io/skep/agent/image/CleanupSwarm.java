package io.skep.agent.image;

import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** What the cleanup of images needs from the swarm. */
public interface CleanupSwarm {
  /** Whether this node is in a swarm, and not locked. */
  boolean isMember();

  /**
   * Returns the ids of those images that services need, as of a moment after this call began.
   *
   * @param keep how many distinct images of each service count
   * @throws IOException if no leader answers
   */
  Set<String> needed(List<LocalImage> images, int keep) throws IOException, InterruptedException;

  /** Runs a removal, and has it written to the log unless the engine refuses it. */
  void record(PulledImage image, DiskUse disk, Runnable removal);
}
