package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageStore;
import io.skep.model.image.CleanupRule.Candidate;
import io.skep.model.image.CleanupRule.Verdict;
import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of the image cleanup: checks the disk usage and removes the images that the {@link
 * CleanupRule} chooses. Only images in the ledger ({@code pulledImages}), the list of this node's
 * own pulls and transfers, are candidates. Methods block.
 */
record CleanupRound(
    ImageCleanupSettings settings,
    NodeImages images,
    ImageStore store,
    CleanupSwarm swarm,
    Supplier<DiskUse> disk) {
  private static final Logger LOG = LoggerFactory.getLogger(CleanupRound.class);

  /** Removes images if the disk is full. Returns why it is still full; empty if it is not. */
  Optional<String> run(Instant now) throws InterruptedException {
    Set<String> inUse = updateLedger(now);
    try {
      return settings.rule().isFull(disk.get())
          ? warningIfFull("no image may be removed " + removeImages(inUse, 0))
          : Optional.empty();
    } catch (IOException e) {
      return warningIfFull(
          "no image is removed without an answer from the leader: " + e.getMessage());
    } finally {
      images.pulledImages().save();
    }
  }

  /**
   * Removes images until {@code bytes} are available, regardless of the usage threshold. Returns
   * the message to show if there is still not enough space.
   */
  String freeSpace(long bytes, Instant now) throws InterruptedException {
    Set<String> inUse = updateLedger(now);
    try {
      return "the image cleanup has removed what it may, and keeps the other images "
          + removeImages(inUse, bytes);
    } catch (IOException e) {
      return "the image cleanup removes nothing without an answer from the leader: "
          + e.getMessage();
    } finally {
      images.pulledImages().save();
    }
  }

  /** Adds the images that Skep copied here and tagged ("pinned"); returns the IDs in use. */
  private Set<String> updateLedger(Instant now) {
    Set<String> inUse = store.inUse();
    store.pinned().stream()
        .filter(image -> image.isOnlyPinned() && images.pulledImages().get(image.id()).isEmpty())
        .forEach(
            image -> images.pulledImages().recordPull(image, image.tags().getFirst(), true, now));
    images.pulledImages().recordInUse(inUse, now);
    return inUse;
  }

  private Optional<String> warningIfFull(String reason) {
    return Optional.of(disk.get())
        .filter(settings.rule()::isFull)
        .map(use -> "The engine's disk is %d%% full, and %s.".formatted(use.percent(), reason));
  }

  /** Removes images as the rule demands, and returns a summary of why the others remain. */
  private String removeImages(Set<String> inUse, long requiredBytes)
      throws IOException, InterruptedException {
    Map<String, String> parentByImageId = store.parents();
    List<Candidate> remaining = candidates(Set.copyOf(parentByImageId.values()), inUse);
    int untrackedCount =
        Math.max(0, parentByImageId.size() - remaining.size()); // not in the ledger
    Set<String> needed =
        new HashSet<>(
            swarm.neededImageIds(
                remaining.stream()
                    .filter(each -> each.verdict(Set.of()) == Verdict.REMOVABLE)
                    .map(Candidate::image)
                    .toList(),
                settings.keepPerService()));
    String refusal = "";
    Candidate next;
    while ((next =
            settings.rule().nextToRemove(disk.get(), requiredBytes, remaining, needed).orElse(null))
        != null) {
      try {
        if (!remove(next)) {
          needed.add(next.image().id());
          continue;
        }
      } catch (EngineException e) {
        if (e.isTemporary()) {
          throw e;
        }
        refusal = ". The engine refuses a removal: " + e.message();
      }
      remaining.remove(next);
    }
    List<Verdict> verdicts = remaining.stream().map(each -> each.verdict(needed)).toList();
    return ("(used by containers: %d, needed by services: %d, not Skep's: %d)."
            + " See \"docker system df\" and docs/nodes.md%s")
        .formatted(
            Collections.frequency(verdicts, Verdict.IN_USE),
            Collections.frequency(verdicts, Verdict.NEEDED),
            Collections.frequency(verdicts, Verdict.FOREIGN) + untrackedCount,
            refusal);
  }

  private List<Candidate> candidates(Set<String> parentIds, Set<String> inUse) {
    List<Candidate> all = new ArrayList<>();
    for (PulledImage pull : images.pulledImages().all()) {
      store
          .find(pull.id())
          .ifPresentOrElse(
              image ->
                  all.add(
                      new Candidate(
                          pull, image, parentIds.contains(pull.id()), inUse.contains(pull.id()))),
              () -> images.pulledImages().forget(pull.id(), pull.pulled()));
    }
    return all;
  }

  /** Removes an image, unless a service or starting task needs it by now, or it has changed. */
  private boolean remove(Candidate chosen) throws IOException, InterruptedException {
    LocalImage image = chosen.image();
    images.removalGate().beginRemoval(image);
    try {
      if (!swarm.neededImageIds(List.of(image), settings.keepPerService()).isEmpty()
          || !images.removalGate().claimUnlessRequested()
          || !store.find(image.id()).equals(Optional.of(image))
          || images.pulledImages().get(image.id()).isEmpty()) {
        return false;
      }
      swarm.removeAndRecord(chosen.pull(), disk.get(), () -> store.remove(image));
      images.pulledImages().forget(image.id(), Instant.MAX);
      LOG.info("removed the unused image {}", String.join(", ", chosen.pull().references()));
      return true;
    } finally {
      images.removalGate().endRemoval();
    }
  }
}
