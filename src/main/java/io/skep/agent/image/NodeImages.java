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
 * Sees how the agent pulls and uses images. It does so also while the cleanup is off, which can
 * then be switched on when a disk is full already. It has no thread. Thread-safe.
 */
public final class NodeImages {
  private static final Logger LOG = LoggerFactory.getLogger(NodeImages.class);

  /** For an image of unknown size, the cleanup removes all that it may. */
  static final long UNKNOWN_SIZE = Long.MAX_VALUE;

  private static final String CLEANUP_OFF =
      "the image cleanup is off: set skep.image-cleanup.enabled = on on that node to have old"
          + " images removed";

  private final Optional<ImageStore> store;
  private final PullLedger ledger;
  private final InstantSource clock;
  private final RemovalGate gate = new RemovalGate();
  private volatile Runnable grown = () -> {};
  private volatile RoomMaker roomMaker = _ -> CLEANUP_OFF;

  /** Removes images for {@link #makeRoom}. */
  interface RoomMaker {
    String makeRoom(long bytes) throws InterruptedException;
  }

  /** Reads what the daemon with this data directory has pulled before. */
  public NodeImages(Optional<ImageStore> store, Path dataDir, InstantSource clock) {
    this.store = store;
    this.ledger = new PullLedger(dataDir.resolve("pulled-images.json"));
    this.clock = clock;
  }

  /** Must be called before the agent looks for an image, or creates a container from it. */
  public void beforeUse(String reference) {
    gate.want(reference);
    ledger.used(reference, clock.instant());
  }

  /**
   * Runs a pull, and remembers the image if it is new. A pull that finds the disk full starts a
   * cleanup.
   *
   * <p>A pull that has met a removal is repeated once, unless the image is there. The removal may
   * have made room, or a new name may have turned out to mean the removed image.
   */
  public void pull(String reference, Runnable pull) {
    gate.want(reference);
    if (store.isEmpty()) {
      pull.run();
      return;
    }
    long removals = gate.settled();
    try {
      if (attempt(store.get(), reference, pull) || gate.settled() == removals) {
        return;
      }
    } catch (EngineException e) {
      if (e.isTemporary() || gate.settled() == removals) {
        throw e;
      }
    }
    attempt(store.get(), reference, pull);
  }

  /** Like {@link #noted}, but cleans up after a full disk, and adds the outcome to the error. */
  private boolean attempt(ImageStore images, String reference, Runnable pull) {
    try {
      return noted(images, reference, pull);
    } catch (EngineException e) {
      throw DiskUse.isOutOfSpace(e.words())
          ? EngineException.refused(e.words() + "; " + makeRoom(UNKNOWN_SIZE))
          : e;
    }
  }

  /** Returns whether the image is there afterwards. */
  private boolean noted(ImageStore images, String reference, Runnable pull) {
    Optional<Set<String>> before = unlessRefused(() -> Optional.of(survey(images, reference)));
    pull.run();
    gate.settled();
    Optional<LocalImage> after = unlessRefused(() -> images.find(reference));
    if (before.isPresent() && after.isPresent()) {
      boolean isNew = !before.get().contains(after.get().id());
      ledger.pulled(after.get(), reference, isNew, clock.instant());
      if (isNew) {
        grown.run();
      }
    }
    ledger.save();
    return after.isPresent();
  }

  /** Returns the ids of all images, and forgets what the coming pull would wrongly explain. */
  private Set<String> survey(ImageStore images, String reference) {
    List<PulledImage> known = ledger.all();
    Set<String> ids = images.parents().keySet();
    Optional<LocalImage> named = known.isEmpty() ? Optional.empty() : images.find(reference);
    for (PulledImage each : known) {
      if (!ids.contains(each.id())
          || named.filter(it -> it.id().equals(each.id()) && !each.explains(it)).isPresent()) {
        ledger.forget(each.id(), each.pulled());
      }
    }
    return ids;
  }

  /** A proxy before the engine may forbid these routes, which must not stop a task. */
  private static <T> Optional<T> unlessRefused(Supplier<Optional<T>> question) {
    try {
      return question.get();
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      LOG.debug("a pull is not remembered: {}", e.words());
      return Optional.empty();
    }
  }

  /**
   * Has the cleanup, if it is on, remove images until this many bytes are available, and waits for
   * it. Returns what to add to the error if the room still does not suffice.
   */
  String makeRoom(long bytes) {
    try {
      return roomMaker.makeRoom(bytes);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while old images are removed", e);
    }
  }

  void onLackOfRoom(RoomMaker cleanup) {
    roomMaker = cleanup;
  }

  /** Sets what runs when a pull has taken space. */
  void onGrowth(Runnable listener) {
    grown = listener;
  }

  PullLedger ledger() {
    return ledger;
  }

  RemovalGate gate() {
    return gate;
  }
}
