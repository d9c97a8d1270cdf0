package io.skep.agent.image;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.ImageStore;
import io.skep.model.image.DiskUse;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes old images by running a {@link CleanupRound} periodically, after pulls, and when the disk
 * is too full for a new image. Created only if the cleanup is enabled.
 */
public final class ImageCleanup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ImageCleanup.class);

  /** Aborts a round if the engine hangs, because tasks may be waiting for a removal to finish. */
  private static final Duration ROUND_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration RECONNECT_DELAY = Duration.ofSeconds(5);

  private final ImageCleanupSettings settings;
  private final NodeImages images;
  private final ImageStore store;
  private final CleanupSwarm swarm; // the cleanup's queries and reports to the managers
  private final InstantSource clock;
  private final EngineCalls calls = new EngineCalls(1, 1); // runs one round at a time
  private final Semaphore wakeUp = new Semaphore(0);
  private volatile Optional<String> problem = Optional.empty();
  private volatile boolean closed;

  private interface RoundWork {
    Optional<String> run(CleanupRound round) throws InterruptedException;
  }

  /** Starts the background threads; the first round runs after one interval. */
  public ImageCleanup(
      ImageCleanupSettings settings,
      NodeImages images,
      ImageStore store,
      CleanupSwarm swarm,
      InstantSource clock) {
    this.settings = settings;
    this.images = images;
    this.store = store;
    this.swarm = swarm;
    this.clock = clock;
    images.setImageAddedListener(wakeUp::release);
    images.setReclaimer(this::freeSpace); // called when an image does not fit on the disk
    var _ = calls.runWithoutTimeout(this::watchImageEvents);
    var _ = calls.runWithoutTimeout(this::runRounds);
  }

  /** Returns why the last round failed or left the disk full, for {@code skep health}. */
  public Optional<String> problem() {
    return problem;
  }

  private @Nullable Void runRounds() throws InterruptedException {
    while (!closed) {
      var _ = wakeUp.tryAcquire(settings.interval().toMillis(), TimeUnit.MILLISECONDS);
      wakeUp.drainPermits();
      Optional<String> currentProblem =
          swarm.isMember() ? runExclusively(round -> round.run(clock.instant())) : Optional.empty();
      if (problem.isEmpty() && !closed) {
        currentProblem.ifPresent(message -> LOG.warn("{}", message));
      }
      problem = currentProblem;
    }
    return null;
  }

  private String freeSpace(long bytes) throws InterruptedException {
    return runExclusively(round -> Optional.of(round.freeSpace(bytes, clock.instant())))
        .orElseThrow();
  }

  /** Runs a round after any running one. Returns its message, or why it could not be run. */
  private Optional<String> runExclusively(RoundWork work) throws InterruptedException {
    try {
      return calls.run(ROUND_TIMEOUT, () -> runRound(work)).get();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      return Optional.of(
          "Old images are not removed: "
              + (cause instanceof EngineException engineError ? engineError.message() : cause));
    }
  }

  private Optional<String> runRound(RoundWork work) throws InterruptedException {
    File directory = settings.path().or(store::directory).map(Path::toFile).orElse(null);
    if (directory == null || directory.getTotalSpace() == 0) {
      return Optional.of(
          ("Old images are not removed, as the daemon cannot see %s: set"
                  + " skep.image-cleanup.path to a directory on the disk with the images.")
              .formatted(directory == null ? "where the engine keeps its images" : directory));
    }
    Supplier<DiskUse> disk =
        () ->
            new DiskUse(
                directory.getTotalSpace() - directory.getFreeSpace(), directory.getUsableSpace());
    return work.run(new CleanupRound(settings, images, store, swarm, disk));
  }

  /** Exempts images that a user loads or tags from cleanup; only engine events reveal those. */
  private @Nullable Void watchImageEvents() throws InterruptedException {
    while (!closed) {
      try {
        store.watch(
            (id, time) -> {
              images.pulledImages().forget(id, time);
              images.pulledImages().save();
            });
      } catch (EngineException e) {
        LOG.debug("the events of images have ended: {}", e.message());
      }
      Thread.sleep(RECONNECT_DELAY);
    }
    return null;
  }

  @Override
  public void close() {
    closed = true;
    calls.close();
  }
}
