package io.skep.model.image;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses which images to remove from a full disk, least recently used first. Picks one at a time
 * instead of adding up sizes, because images share layers. A cleanup starts when disk usage exceeds
 * {@code highPercent} or a new image does not fit, and ends below {@code lowPercent}.
 */
public record CleanupRule(int highPercent, int lowPercent) {
  /** The maximum number of images per service that a node can be configured to keep. */
  public static final int MAX_KEPT_IMAGES = 100;

  /** Whether an image is removable, or why not. FOREIGN: others tagged it or built on it. */
  public enum Verdict {
    FOREIGN,
    IN_USE,
    NEEDED,
    REMOVABLE
  }

  /** A pulled image. It is in use if any container, running or not, was created from it. */
  public record Candidate(
      PulledImage pull, LocalImage image, boolean hasChildImages, boolean inUse) {
    /** Returns the verdict, given the IDs of the images that services need. */
    public Verdict verdict(Set<String> needed) {
      if (hasChildImages || !pull.coversAllTagsOf(image)) {
        return Verdict.FOREIGN;
      }
      if (inUse) {
        return Verdict.IN_USE;
      }
      return needed.contains(image.id()) ? Verdict.NEEDED : Verdict.REMOVABLE;
    }
  }

  public boolean isFull(DiskUse disk) {
    return disk.percent() > highPercent;
  }

  /** Returns the next image to remove; empty if the cleanup is finished. */
  public Optional<Candidate> nextToRemove(
      DiskUse disk, long requiredFreeBytes, Collection<Candidate> candidates, Set<String> needed) {
    return disk.percent() < lowPercent && disk.available() >= requiredFreeBytes
        ? Optional.empty()
        : candidates.stream()
            .filter(each -> each.verdict(needed) == Verdict.REMOVABLE)
            .min(
                Comparator.comparing((Candidate each) -> each.pull().used())
                    .thenComparing(each -> each.pull().pulled())
                    .thenComparing(each -> each.image().id()));
  }
}
