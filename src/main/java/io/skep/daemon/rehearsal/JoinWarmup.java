package io.skep.daemon.rehearsal;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.transport.JoinClient;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a daemon outside of a swarm: most of a join's time would go to code that runs first. */
public final class JoinWarmup {
  private static final Logger LOG = LoggerFactory.getLogger(JoinWarmup.class);

  private JoinWarmup() {}

  /** Runs in the background for about a second. It only reads from the engine. */
  public static void begin(Engine engine) {
    Thread.ofPlatform().daemon().name("skep-warmup").start(() -> run(engine));
  }

  private static void run(Engine engine) {
    try {
      JoinClient.warmUp();
      var _ = engine.describe();
    } catch (EngineException notYet) {
      LOG.debug("the engine did not answer the warm-up", notYet);
    } catch (SSLException e) {
      LOG.warn("the warm-up failed; a join will take longer", e);
    }
  }
}
