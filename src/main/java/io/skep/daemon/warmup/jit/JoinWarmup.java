package io.skep.daemon.warmup.jit;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.network.NodeNetworks;
import io.skep.api.proxy.EngineProxy;
import io.skep.daemon.settings.Settings;
import io.skep.external.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JVM of a Skep daemon that is in no swarm yet, by letting a temporary node join a
 * fake manager. Otherwise, most of a real join's time would be spent on running cold code.
 */
public final class JoinWarmup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JoinWarmup.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final Engine taskEngine;
  private final EngineProxy engineProxy;
  private final ActorSystem<?> system;
  private final BooleanSupplier isOutsideSwarm;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("skep-warmup").unstarted(this::run);
  private volatile boolean closed;
  private volatile Optional<Path> tempDir = Optional.empty();

  private JoinWarmup(
      Engine taskEngine,
      EngineProxy engineProxy,
      ActorSystem<?> system,
      BooleanSupplier isOutsideSwarm) {
    this.taskEngine = taskEngine;
    this.engineProxy = engineProxy;
    this.system = system;
    this.isOutsideSwarm = isOutsideSwarm;
  }

  /**
   * Runs in the background for a few seconds, and only reads from the Docker Engine and the kernel.
   * Stops early once the daemon enters a swarm, which then needs the CPU.
   */
  public static JoinWarmup start(
      Engine taskEngine,
      EngineProxy engineProxy,
      ActorSystem<?> system,
      BooleanSupplier isOutsideSwarm) {
    JoinWarmup warmup = new JoinWarmup(taskEngine, engineProxy, system, isOutsideSwarm);
    warmup.thread.start();
    return warmup;
  }

  private void run() {
    try {
      var _ = taskEngine.describe();
      NodeNetworks.warmUp(taskEngine);
      if (shouldContinue()) {
        simulateJoin();
      }
    } catch (EngineException engineNotReady) {
      LOG.debug("the engine did not answer the warm-up", engineNotReady);
    } catch (IOException | RuntimeException e) {
      LOG.info("the warm-up failed, so a join will take longer: {}", e.toString());
    }
  }

  private boolean shouldContinue() {
    return !closed && isOutsideSwarm.getAsBoolean();
  }

  private void simulateJoin() throws IOException {
    LOG.info(
        "warming up with a temporary node; its lines (node warmup, 127.0.0.1) do not concern this one");
    // Use the defaults, because the real settings may name volume drivers and discovery services.
    Settings defaults = Settings.load(null);
    Path directory = Files.createTempDirectory("skep-warmup");
    tempDir = Optional.of(directory);
    try (WarmupManager manager = new WarmupManager(directory, system, defaults.control())) {
      if (shouldContinue()) {
        new WarmupWorker(system, defaults, engineProxy).join(manager, directory.resolve("worker"));
      }
    } finally {
      Directories.delete(directory);
    }
    LOG.info("the warm-up has ended");
  }

  @Override
  public void close() throws IOException {
    closed = true;
    try {
      if (!thread.join(STOP_TIMEOUT) && tempDir.isPresent()) {
        Directories.delete(tempDir.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
