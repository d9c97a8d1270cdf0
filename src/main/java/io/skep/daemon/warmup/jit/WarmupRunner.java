package io.skep.daemon.warmup.jit;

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

/** Runs {@link LeaderWarmup} once on a follower, so that the JIT compiles the leader's code. */
public final class WarmupRunner implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WarmupRunner.class);

  /** Also delays the warm-up, so that it does not compete for CPU with the node's start. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<Optional<SwarmManager>> manager;
  private final Settings settings;
  private final EngineProxy engineProxy;
  private final Path directory;
  private final Thread thread;

  private WarmupRunner(
      Supplier<Optional<SwarmManager>> manager,
      Settings settings,
      EngineProxy engineProxy,
      Path directory) {
    this.manager = manager;
    this.settings = settings;
    this.engineProxy = engineProxy;
    this.directory = directory;
    this.thread = Thread.ofVirtual().name("skep-warmup").unstarted(this::warmUp);
  }

  /** Starts in the background. The directory is created and deleted by the warm-up. */
  public static WarmupRunner start(
      Supplier<Optional<SwarmManager>> manager,
      Settings settings,
      EngineProxy engineProxy,
      Path directory) {
    WarmupRunner warmupRunner = new WarmupRunner(manager, settings, engineProxy, directory);
    if (settings.warmupWrites() > 0) {
      warmupRunner.thread.start();
    }
    return warmupRunner;
  }

  private void warmUp() {
    try {
      Optional<SwarmManager> follower = Optional.empty();
      // Require two ready polls in a row, because the first may occur while a join is ending.
      for (int readyPolls = 0; readyPolls < 2; ) {
        Thread.sleep(POLL_INTERVAL);
        follower = manager.get();
        if (follower.filter(self -> self.system().isActiveLeader()).isPresent()) {
          return; // A leader needs no warm-up.
        }
        boolean isReady =
            follower
                .filter(self -> self.system().isCaughtUp() && self.system().canWrite())
                .isPresent();
        readyPolls = isReady ? readyPolls + 1 : 0;
      }
      LOG.info(
          "warming up with a temporary swarm; its lines (manager warmup, term 1) do not concern"
              + " the real one");
      long startNanos = System.nanoTime();
      int writes = settings.warmupWrites();
      int created =
          LeaderWarmup.run(
              directory,
              settings,
              follower.orElseThrow().activeSwarm().secretBox(),
              engineProxy,
              writes);
      long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
      LOG.info("warmed up as a leader with {} of {} writes in {} ms", created, writes, millis);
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
      if (thread.isAlive() && !thread.join(STOP_TIMEOUT)) {
        LOG.warn("the warm-up in {} did not stop within {}", directory, STOP_TIMEOUT);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
