package io.skep.daemon.swarm;

import io.skep.api.gate.SwarmInit;
import io.skep.audit.output.OutputFiles;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.external.files.Directories;
import io.skep.model.Meta;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AdvertiseAddress;
import io.skep.node.JournalLocation;
import io.skep.node.ListenPorts;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.raft.GroupConfig;
import java.io.IOException;
import java.time.Duration;

/**
 * The ways in which a {@link SwarmNode} starts, and what each writes to the disk first. In the
 * stored state, {@code member} means that a manager has joined the Raft group.
 */
final class NodeStart {
  /** The timeout for becoming the leader of a new swarm and storing its first objects. */
  static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(60);

  interface Starter {
    SwarmNode open() throws IOException;
  }

  private NodeStart() {}

  /** Starts a node from its stored state. A manager waits a limited time to catch up. */
  static SwarmNode restore(SwarmState stored, NodeKeys nodeKeys, NodeDependencies dependencies) {
    SwarmState state =
        stored.isManager() && !stored.member() ? ensureFreeRaftPort(stored, dependencies) : stored;
    SwarmNode swarmNode =
        new SwarmNode(
            state,
            nodeKeys,
            dependencies,
            // FOUND creates a Raft group, but only if the log is new.
            state.member() ? GroupConfig.Start.FOUND : GroupConfig.Start.JOIN);
    swarmNode.start();
    if (state.member()) {
      Duration timeout = dependencies.options().settings().leaderWait();
      swarmNode.manager().ifPresent(manager -> manager.awaitLeader(timeout));
    }
    return swarmNode;
  }

  /**
   * Picks another Raft port if the stored one is taken. A worker does not hold that port, and the
   * Raft group learns it only when the node joins.
   */
  private static SwarmState ensureFreeRaftPort(SwarmState stored, NodeDependencies dependencies) {
    try {
      SwarmState state = ListenPorts.withFreeRaftPort(stored);
      if (!state.equals(stored)) {
        state.write(dependencies.directory());
      }
      return state;
    } catch (IOException e) {
      throw new StartupException("cannot choose a port for Raft: " + e.getMessage(), e);
    }
  }

  /** Starts a node in a new role, after deleting the data that the role does not need. */
  static SwarmNode startInRole(SwarmState state, NodeKeys nodeKeys, NodeDependencies dependencies)
      throws IOException {
    if (!state.member()) {
      // After a crash, a state with "member" but no journal would start a new Raft group.
      state.withRole(NodeRole.WORKER, false).write(dependencies.directory());
      JournalLocation.delete(dependencies.directory());
      Directories.delete(OutputFiles.directory(dependencies.directory()));
    }
    if (!state.isManager()) {
      nodeKeys.deleteShared();
    }
    state.write(dependencies.directory());
    return restore(state, nodeKeys, dependencies);
  }

  /** Creates a swarm. The state is written last, so that an interrupted attempt leaves no swarm. */
  static SwarmNode createSwarm(SwarmInit request, Meta meta, NodeDependencies dependencies)
      throws IOException, AdvertiseAddress.InvalidAddressException {
    SwarmState state =
        SwarmBootstrap.initialState(
            request, dependencies.options().defaultAdvertiseAddress(), dependencies.directory());
    NodeKeys nodeKeys = NodeKeys.createEmpty(dependencies.directory());
    SwarmBootstrap swarmBootstrap =
        new SwarmBootstrap(request, state, nodeKeys, dependencies.options().taskEngine(), meta);
    SwarmNode swarmNode = new SwarmNode(state, nodeKeys, dependencies, GroupConfig.Start.FOUND);
    try {
      ManagerSystem system = swarmNode.requireManager().system();
      system.awaitLeadership(BOOTSTRAP_TIMEOUT);
      ManagerSystem.await(swarmBootstrap.store(system.commands()), BOOTSTRAP_TIMEOUT);
      swarmNode.stateFile().write();
      swarmNode.start();
      return swarmNode;
    } catch (IOException | RuntimeException e) {
      swarmNode.close();
      throw e;
    }
  }
}
