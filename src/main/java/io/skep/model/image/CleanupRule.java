package io.skep.model.image;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the images that leave a full disk. It names one at a time and does not add up sizes, as
 * images share layers: only the disk tells what a removal has freed.
 *
 * @param high a cleanup begins above this use of the disk, in percent, or when an image lacks room
 * @param low it ends below this one
 */
public record CleanupRule(int high, int low) {
  /** The most images of one service that a node can ask to keep. */
  public static final int MOST_KEPT = 100;

  /** Whether an image may be removed, or the first reason to keep it. */
  public enum Verdict {
    FOREIGN,
    IN_USE,
    NEEDED,
    REMOVABLE
  }

  /**
   * An image that the node has pulled, as it is now.
   *
   * @param builtUpon whether it is the parent of another image
   * @param inUse whether a container has it, running or not
   */
  public record Candidate(PulledImage pull, LocalImage image, boolean builtUpon, boolean inUse) {
    /** Judges it, given the ids of the images that services need. */
    public Verdict verdict(Set<String> needed) {
      if (builtUpon || !pull.explains(image)) {
        return Verdict.FOREIGN;
      }
      if (inUse) {
        return Verdict.IN_USE;
      }
      return needed.contains(image.id()) ? Verdict.NEEDED : Verdict.REMOVABLE;
    }
  }

  public boolean isFull(DiskUse disk) {
    return disk.percent() > high;
  }

  /**
   * Returns the image that a cleanup removes next; empty if the cleanup is over.
   *
   * @param room how many bytes must be available for an incoming image; 0 if there is none
   */
  public Optional<Candidate> next(
      DiskUse disk, long room, Collection<Candidate> candidates, Set<String> needed) {
    return disk.percent() < low && disk.available() >= room
        ? Optional.empty()
        : candidates.stream()
            .filter(each -> each.verdict(needed) == Verdict.REMOVABLE)
            .min(
                Comparator.comparing((Candidate each) -> each.pull().used())
                    .thenComparing(each -> each.pull().pulled())
                    .thenComparing(each -> each.image().id()));
  }
}
