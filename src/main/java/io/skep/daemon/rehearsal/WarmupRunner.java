package io.skep.daemon.rehearsal;

import io.skep.api.proxy.EngineProxy;
import io.skep.daemon.manager.SwarmManager;
import io.skep.daemon.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link LeaderWarmup} once if this node is a follower. A leader does not need it. */
public final class WarmupRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmupRunner.class);

  /** Also delays the warm-up, so that it does not compete for CPU with the node's start. */
  private static final Duration LOOK = Duration.ofSeconds(2);

  private static final Duration END = Duration.ofSeconds(5);

  private final Supplier<Optional<SwarmManager>> manager;
  private final Settings settings;
  private final EngineProxy engineProxy;
  private final Path folder;
  private final Thread thread;

  private WarmupRunner(
      Supplier<Optional<SwarmManager>> manager,
      Settings settings,
      EngineProxy engineProxy,
      Path folder) {
    this.manager = manager;
    this.settings = settings;
    this.engineProxy = engineProxy;
    this.folder = folder;
    this.thread = Thread.ofVirtual().name("skep-warmup").unstarted(this::warmUp);
  }

  /** Starts in the background. The directory is created and deleted by the warm-up. */
  public static WarmupRunner begin(
      Supplier<Optional<SwarmManager>> manager,
      Settings settings,
      EngineProxy engineProxy,
      Path folder) {
    WarmupRunner warmupRunner = new WarmupRunner(manager, settings, engineProxy, folder);
    if (settings.warmupWrites() > 0) {
      warmupRunner.thread.start();
    }
    return warmupRunner;
  }

  private void warmUp() {
    try {
      Optional<SwarmManager> follows = Optional.empty();
      // Require two good polls in a row, because the first can fall into the end of a join.
      for (int settled = 0; settled < 2; ) {
        Thread.sleep(LOOK);
        follows = manager.get();
        if (follows.filter(self -> self.system().leads()).isPresent()) {
          return;
        }
        boolean isSettled =
            follows.filter(self -> self.system().isSettled() && self.system().writes()).isPresent();
        settled = isSettled ? settled + 1 : 0;
      }
      LOG.info(
          "warming up with a temporary swarm; its lines (manager warmup, term 1) do not concern"
              + " the real one");
      long began = System.nanoTime();
      int writes = settings.warmupWrites();
      int made =
          LeaderWarmup.run(
              folder, settings, follows.orElseThrow().active().secrets(), engineProxy, writes);
      long millis = Duration.ofNanos(System.nanoTime() - began).toMillis();
      LOG.info("warmed up as a leader with {} of {} writes in {} ms", made, writes, millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException | RuntimeException e) {
      LOG.warn("the warm-up failed; this manager's first term as leader will start slowly", e);
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      if (thread.isAlive() && !thread.join(END)) {
        LOG.warn("the warm-up in {} did not stop within {}", folder, END);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
