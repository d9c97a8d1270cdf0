package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageStore;
import io.skep.model.image.DiskUse;
import io.skep.model.image.LocalImage;
import io.skep.model.image.PulledImage;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the agent's image pulls and uses in a ledger, for the cleanup that removes old images.
 * Records them even while the cleanup is off, so that it can be enabled when a disk is already
 * full. Has no thread of its own. Thread-safe.
 */
public final class NodeImages {
  private static final Logger LOG = LoggerFactory.getLogger(NodeImages.class);

  /** Requests space for an image of unknown size, so the cleanup removes all that it may. */
  static final long UNKNOWN_SIZE = Long.MAX_VALUE;

  private static final String CLEANUP_OFF_MESSAGE =
      "the image cleanup is off: set skep.image-cleanup.enabled = on on that node to have old"
          + " images removed";

  private final Optional<ImageStore> store;
  private final PullLedger ledger;
  private final InstantSource clock;
  private final RemovalGate removalGate = new RemovalGate(); // keeps removals from racing with uses
  private volatile Runnable onImageAdded = () -> {};
  private volatile SpaceReclaimer reclaimer = _ -> CLEANUP_OFF_MESSAGE;

  interface SpaceReclaimer {
    String freeSpace(long bytes) throws InterruptedException;
  }

  public NodeImages(Optional<ImageStore> store, Path dataDir, InstantSource clock) {
    this.store = store;
    this.ledger = new PullLedger(dataDir.resolve("pulled-images.json"));
    this.clock = clock;
  }

  /** Must be called before the agent looks for an image, or creates a container from it. */
  public void beforeUse(String reference) {
    removalGate.requestUse(reference);
    ledger.recordUse(reference, clock.instant());
  }

  /**
   * Runs a pull, and records the image if it is new. A pull that fills the disk starts a cleanup.
   *
   * <p>A pull that overlapped with a removal is retried once, unless the image is present. The
   * removal may have freed space, or the pulled name may have resolved to the removed image.
   */
  public void pull(String reference, Runnable pull) {
    removalGate.requestUse(reference);
    if (store.isEmpty()) {
      pull.run();
      return;
    }
    long removals = removalGate.awaitAndCountRemovals();
    try {
      if (pullOrCleanUp(store.get(), reference, pull)
          || removalGate.awaitAndCountRemovals() == removals) {
        return;
      }
    } catch (EngineException e) {
      if (e.isTemporary() || removalGate.awaitAndCountRemovals() == removals) {
        throw e;
      }
    }
    pullOrCleanUp(store.get(), reference, pull);
  }

  private boolean pullOrCleanUp(ImageStore images, String reference, Runnable pull) {
    try {
      return pullAndRecord(images, reference, pull);
    } catch (EngineException e) {
      throw DiskUse.isOutOfSpace(e.message())
          ? EngineException.refused(e.message() + "; " + freeSpace(UNKNOWN_SIZE))
          : e;
    }
  }

  /** Pulls and updates the ledger. Returns whether the image is present afterwards. */
  private boolean pullAndRecord(ImageStore images, String reference, Runnable pull) {
    Optional<Set<String>> before = emptyIfRefused(() -> Optional.of(syncLedger(images, reference)));
    pull.run();
    removalGate.awaitAndCountRemovals();
    Optional<LocalImage> after = emptyIfRefused(() -> images.find(reference));
    if (before.isPresent() && after.isPresent()) {
      boolean isNew = !before.get().contains(after.get().id());
      ledger.recordPull(after.get(), reference, isNew, clock.instant());
      if (isNew) {
        onImageAdded.run();
      }
    }
    ledger.save();
    return after.isPresent();
  }

  /**
   * Returns the IDs of all images. Drops the ledger entries of images that are gone, or that a user
   * has tagged, because the coming pull would hide that change.
   */
  private Set<String> syncLedger(ImageStore images, String reference) {
    List<PulledImage> recorded = ledger.all();
    Set<String> ids = images.parents().keySet(); // maps the ID of every image to its parent's
    Optional<LocalImage> named = recorded.isEmpty() ? Optional.empty() : images.find(reference);
    for (PulledImage each : recorded) {
      if (!ids.contains(each.id())
          || named
              .filter(it -> it.id().equals(each.id()) && !each.coversAllTagsOf(it))
              .isPresent()) {
        ledger.forget(each.id(), each.pulled()); // unless it was pulled anew in the meantime
      }
    }
    return ids;
  }

  /** Returns empty if Docker Engine or a proxy refuses the query, so that tasks still start. */
  private static <T> Optional<T> emptyIfRefused(Supplier<Optional<T>> query) {
    try {
      return query.get();
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      LOG.debug("a pull is not remembered: {}", e.message());
      return Optional.empty();
    }
  }

  /**
   * Has the cleanup, if enabled, remove images until {@code bytes} are available, and waits for it.
   * Returns the text to append to the error if there is still not enough space.
   */
  String freeSpace(long bytes) {
    try {
      return reclaimer.freeSpace(bytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while old images are removed", e);
    }
  }

  void setReclaimer(SpaceReclaimer cleanup) {
    reclaimer = cleanup;
  }

  void setImageAddedListener(Runnable listener) {
    onImageAdded = listener;
  }

  PullLedger pulledImages() {
    return ledger;
  }

  RemovalGate removalGate() {
    return removalGate;
  }
}
