package io.skep.daemon.swarm;

import io.skep.agent.Agent;
import io.skep.agent.AgentParts;
import io.skep.agent.engine.EngineException;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.network.NodeNetworks;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.usage.UsageSettings;
import io.skep.agent.volume.NodeVolumes;
import io.skep.api.http.ApiException;
import io.skep.daemon.peers.NodeSystem;
import io.skep.daemon.settings.Settings;
import io.skep.external.csi.VolumeDrivers;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.DataDirectory;
import io.skep.node.JournalLocation;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.protocol.AgentMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a node leave its swarm and removes all of the swarm's containers on it. */
final class SwarmLeave {
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(2);

  /** After this delay, the removal is aborted if Docker Engine does not respond. */
  private static final long ENGINE_CHECK_DELAY_SECONDS = 5;

  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(SwarmLeave.class);

  private SwarmLeave() {}

  /**
   * Makes the agent stop and remove all of its tasks, and waits; throws {@link StartupException} if
   * some remain. {@code checkEngine} throws if waiting any longer is pointless.
   */
  private static void removeContainers(
      ActorRef<AgentMessage> agent, ActorSystem<?> actors, Runnable checkEngine) {
    var removed =
        AskPattern.ask(agent, Agent.Leave::new, REMOVAL_TIMEOUT, actors.scheduler())
            .toCompletableFuture();
    var delayed =
        CompletableFuture.delayedExecutor(
            ENGINE_CHECK_DELAY_SECONDS, TimeUnit.SECONDS, Thread::startVirtualThread);
    var checked = CompletableFuture.runAsync(checkEngine, delayed);
    try {
      CompletableFuture.anyOf(removed, checked).join();
      checked.cancel(false);
      removed.join();
    } catch (CompletionException e) {
      throw new StartupException(
          "could not remove all containers of this node, which has left the swarm all the same; make sure that the Docker Engine answers, and restart Skep's daemon or join a swarm to finish",
          e);
    }
  }

  /** Tells the managers that the daemon stops for now. Best effort, as they can probe the host. */
  static void announceStopping(ActorRef<AgentMessage> agent, ActorSystem<?> actors) {
    try {
      AskPattern.ask(agent, Agent.Stop::new, ANNOUNCE_TIMEOUT, actors.scheduler())
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      LOG.debug("could not inform the managers that this daemon stops", e);
    }
  }

  /** Leaves the swarm and moves its data directory aside. The node is null if not running. */
  static void leave(
      SwarmState state,
      @Nullable SwarmNode node,
      DataDirectory data,
      NodeDependencies dependencies) {
    try {
      state.markLeaving(data.swarmDir());
      if (node != null) {
        try (node) {
          removeContainers(
              node.context().agent(),
              node.nodeSystem().actors(),
              dependencies.options().taskEngine()::describe);
        }
      } else {
        removeContainersOffline(state, dependencies);
      }
      data.archiveLeftSwarm(state.clusterId().value(), dependencies.clock().instant());
    } catch (IOException e) {
      throw new ApiException(500, "could not move the swarm's directory: " + e);
    }
  }

  /** Completes a leave that was interrupted; returns whether there was one. */
  static boolean resume(DataDirectory data, NodeDependencies dependencies) throws IOException {
    Optional<SwarmState> left = SwarmState.readLeaving(data.swarmDir());
    if (left.isPresent()) {
      removeContainersOffline(left.get(), dependencies);
      data.archiveLeftSwarm(left.get().clusterId().value(), dependencies.clock().instant());
    }
    return left.isPresent();
  }

  /** Like {@link #resume}, but fails with a 503 for the client of an init or join. */
  static void requireFinished(DataDirectory data, NodeDependencies dependencies) {
    try {
      if (SwarmState.readLeaving(data.swarmDir()).isPresent()) {
        var _ = dependencies.options().taskEngine().describe(); // Throws if the engine is down.
        resume(data, dependencies);
      }
    } catch (EngineException | IOException | StartupException e) {
      throw new ApiException(
          503, "this node has not finished leaving its last swarm: " + e.getMessage());
    }
  }

  /** Removes the containers of a node that is not running, by starting only its agent. */
  private static void removeContainersOffline(SwarmState state, NodeDependencies dependencies) {
    Settings settings = dependencies.options().settings();
    try (ContainerNetworks networks =
            NodeNetworks.start(state.nodeId(), dependencies.options().taskEngine());
        NodeSystem node =
            new NodeSystem(
                JournalLocation.actorSystemConfig(
                    state.withRole(NodeRole.WORKER, false),
                    dependencies.directory(),
                    settings.all()),
                settings.stopTimeout())) {
      ActorRef<AgentMessage> agent =
          node.spawnAgent(
              Agent.create(
                  new AgentParts(
                      state.nodeId(),
                      settings.agent(),
                      dependencies.options().taskEngine(),
                      networks,
                      dependencies.sockets(),
                      new UsageSampler(
                          UsageSettings.OFF,
                          dependencies.options().taskEngine()::usage,
                          dependencies.clock()),
                      new NodeVolumes(
                          VolumeDrivers.NONE,
                          dependencies.options().taskEngine(),
                          dependencies.clock()),
                      NodeTransfers.none(),
                      null,
                      List::of, // a check of the host that reports no faults
                      dependencies.directory().resolve("agent"),
                      dependencies.migrationDirectory(),
                      dependencies.clock())));
      // No engine check, because at boot the engine may start later than the daemon.
      removeContainers(agent, node.actors(), () -> {});
    }
  }
}
