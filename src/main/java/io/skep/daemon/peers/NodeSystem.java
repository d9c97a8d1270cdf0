package io.skep.daemon.peers;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.skep.protocol.AgentMessage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Pekko actor system of a swarm node. It runs the agent and, on managers, the journal. */
public final class NodeSystem implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeSystem.class);

  private final ActorSystem<Void> actors;
  private final Duration stopTimeout;

  public NodeSystem(Config config, Duration stopTimeout) {
    this.actors = ActorSystem.create(Behaviors.empty(), "skep-swarm", config);
    this.stopTimeout = stopTimeout;
  }

  /**
   * Returns a worker's config, with a single thread. Its actors have little to do, and with more
   * threads each heartbeat would wake one thread after another as it passes between actors.
   */
  public static Config workerConfig(Config base) {
    return ConfigFactory.parseMap(
            Map.of(
                "pekko.actor.default-dispatcher.fork-join-executor.parallelism-min", 1,
                "pekko.actor.default-dispatcher.fork-join-executor.parallelism-max", 1,
                "pekko.actor.internal-dispatcher", "pekko.actor.default-dispatcher"))
        .withFallback(base);
  }

  /**
   * Returns a manager's config, with a FIFO thread pool. A fork-join pool prefers work submitted by
   * its own threads, so under load a heartbeat from the network would wait for seconds.
   */
  public static Config managerConfig(Config base) {
    return ConfigFactory.parseString(
            """
            pekko.actor.default-dispatcher {
              executor = thread-pool-executor
              thread-pool-executor { core-pool-size-min = 3, core-pool-size-factor = 1.0 }
            }
            """)
        .withFallback(base);
  }

  public ActorRef<AgentMessage> spawnAgent(Behavior<AgentMessage> agent) {
    return actors.systemActorOf(
        Behaviors.supervise(agent)
            .onFailure(
                SupervisorStrategy.restartWithBackoff(
                    Duration.ofSeconds(1), Duration.ofSeconds(30), 0.2)),
        "agent",
        Props.empty());
  }

  public ActorSystem<Void> actors() {
    return actors;
  }

  /**
   * Waits after {@link #close} until the journal can be opened again. Connections to a manager that
   * has just stopped responding can keep it open beyond the stop timeout.
   */
  public void awaitTermination() {
    actors
        .getWhenTerminated()
        .toCompletableFuture()
        .handle((_, _) -> true)
        .completeOnTimeout(false, 1, TimeUnit.MINUTES)
        .join();
  }

  /** Terminates the actor system, which closes the journal. Containers keep running. */
  @Override
  public void close() {
    actors.terminate();
    try {
      actors
          .getWhenTerminated()
          .toCompletableFuture()
          .get(stopTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException timeout) {
      LOG.warn("the actor system did not terminate within {} ms", stopTimeout.toMillis());
    } catch (ExecutionException e) {
      LOG.warn("the actor system terminated with an error", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
