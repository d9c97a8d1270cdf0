package io.skep.agent.image;

import io.skep.external.files.AtomicFile;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import io.skep.model.json.StoredJson;
import io.skep.model.spec.container.ImageName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A persistent list of the images that this node has pulled. The image cleanup removes only listed
 * images, so a lost entry costs only disk space. Thread-safe.
 */
final class PullLedger {
  private static final Logger LOG = LoggerFactory.getLogger(PullLedger.class);

  private final Path file;
  private final Map<String, PulledImage> images = new TreeMap<>();
  private Set<String> inUse = Set.of();
  private boolean dirty;

  PullLedger(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        Stream.ofNullable(StoredJson.MAPPER.readValue(file.toFile(), PulledImage[].class))
            .flatMap(Stream::of)
            .filter(Objects::nonNull)
            .forEach(each -> images.put(each.id(), each));
      }
    } catch (IOException e) {
      LOG.warn(
          "cannot read {}, so the images that were pulled until now stay: {}", file, e.toString());
    }
  }

  synchronized List<PulledImage> all() {
    return List.copyOf(images.values());
  }

  synchronized Optional<PulledImage> get(String id) {
    return Optional.ofNullable(images.get(id));
  }

  /** Records a pull. An image that existed before the pull is recorded only if already listed. */
  synchronized void recordPull(LocalImage image, String reference, boolean isNew, Instant now) {
    PulledImage existing = images.get(image.id());
    if (existing != null || isNew) {
      PulledImage next =
          existing == null
              ? PulledImage.of(image, reference, now)
              : existing.pulledAgain(image, reference, now);
      images.put(image.id(), next);
      dirty |= existing == null || !existing.usedAt(now).equals(next);
    }
  }

  /** Records a use by a container, which may be gone before the next {@link #recordInUse}. */
  synchronized void recordUse(String reference, Instant now) {
    String name = ImageName.familiar(reference); // Docker's short form, such as nginx:1
    images.values().stream()
        .filter(each -> each.references().contains(name))
        .max(Comparator.comparing(PulledImage::pulled))
        .ifPresent(newest -> images.put(newest.id(), newest.usedAt(now)));
  }

  /** Marks the images that containers use now. Needs a save only if that set has changed. */
  synchronized void recordInUse(Set<String> ids, Instant now) {
    ids.forEach(id -> images.computeIfPresent(id, (_, existing) -> existing.usedAt(now)));
    dirty |= !ids.equals(inUse);
    inUse = Set.copyOf(ids);
  }

  /** Drops an image's entry, unless the image was pulled after {@code asOf}. */
  synchronized void forget(String id, Instant asOf) {
    if (get(id).filter(existing -> !existing.pulled().isAfter(asOf)).isPresent()) {
      images.remove(id);
      dirty = true;
    }
  }

  /** Writes unsaved changes. If the disk is full, the next call tries again. */
  synchronized void save() {
    if (!dirty) {
      return;
    }
    boolean interrupted = Thread.interrupted(); // An interrupted thread cannot sync a file.
    try {
      AtomicFile.replace(file, StoredJson.MAPPER.writeValueAsBytes(all()), AtomicFile.PUBLIC);
      dirty = false;
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, e.toString());
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
