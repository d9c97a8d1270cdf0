package io.skep.agent;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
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
 * Asks what has ended a container. If the engine cannot tell, the exit code decides alone, because
 * the task must not go on counting as running.
 */
record ContainerEnds(Engine engine) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerEnds.class);

  /** After a reboot the engine is slow, and exit code 0 alone would complete a task for good. */
  private static final Duration DEADLINE = EngineMonitor.HANGS_AFTER;

  /**
   * Returns what has ended the container; empty if its program ended by itself, or if that is not
   * known.
   *
   * @throws EngineException if the engine is away. It may have stopped the container, and can tell
   *     when it is back
   */
  Optional<Ending> of(String container) {
    FutureTask<Optional<Ending>> question = new FutureTask<>(() -> engine.ending(container));
    Thread.ofVirtual().name("engine-call").start(question);
    try {
      return question.get(DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted", e);
    } catch (ExecutionException | TimeoutException e) {
      if (e.getCause() instanceof EngineException away && away.isTemporary()) {
        throw away;
      }
      LOG.warn("cannot find out what has ended container {}: {}", container, e.toString());
      return Optional.empty();
    } finally {
      question.cancel(true);
    }
  }
}
