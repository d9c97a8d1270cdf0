package io.skep.agent.container;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.host.AgentSettings;
import io.skep.model.spec.Ending;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the engine why a container exited, for example because a user stopped it. If the engine
 * cannot tell, callers go by the exit code alone, because the task must not stay in RUNNING.
 */
record ExitCauses(Engine engine) {
  private static final Logger LOG = LoggerFactory.getLogger(ExitCauses.class);

  /** Long: the engine is slow after a reboot, and a timeout could mark a stopped task complete. */
  private static final Duration TIMEOUT = AgentSettings.ENGINE_HANG_TIMEOUT;

  /**
   * Returns why the container exited; empty if its program exited on its own, or if unknown. Throws
   * if the engine is unreachable: it may have stopped the container, and can tell once it is back.
   */
  Optional<Ending> find(String container) {
    FutureTask<Optional<Ending>> query = new FutureTask<>(() -> engine.terminationCause(container));
    Thread.ofVirtual().name("engine-call").start(query);
    try {
      return query.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted", e);
    } catch (ExecutionException | TimeoutException e) {
      if (e.getCause() instanceof EngineException engineError && engineError.isTemporary()) {
        throw engineError;
      }
      LOG.warn("cannot find out what has ended container {}: {}", container, e.toString());
      return Optional.empty();
    } finally {
      query.cancel(true);
    }
  }
}
