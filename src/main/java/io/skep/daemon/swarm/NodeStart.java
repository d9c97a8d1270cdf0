package io.skep.daemon.swarm;

import io.skep.api.gate.SwarmInit;
import io.skep.audit.output.OutputFiles;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.files.Directories;
import io.skep.model.Meta;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.AdvertiseAddress;
import io.skep.node.JournalPlace;
import io.skep.node.ListenPorts;
import io.skep.node.NodeKeys;
import io.skep.node.StartupException;
import io.skep.node.SwarmState;
import io.skep.raft.GroupConfig;
import java.io.IOException;
import java.time.Duration;

/** The ways in which a {@link SwarmNode} starts, and what each writes to the disk first. */
final class NodeStart {
  /** The timeout for becoming the leader of a new swarm and storing its first objects. */
  static final Duration FOUNDING = Duration.ofSeconds(60);

  interface Opening {
    SwarmNode open() throws IOException;
  }

  private NodeStart() {}

  /** Starts a node from its stored state. A manager waits a limited time to catch up. */
  static SwarmNode restore(SwarmState stored, NodeKeys nodeKeys, NodeDependencies daemon) {
    SwarmState state = stored.isManager() && !stored.member() ? joining(stored, daemon) : stored;
    SwarmNode swarmNode =
        new SwarmNode(
            state,
            nodeKeys,
            daemon,
            state.member() ? GroupConfig.Start.FOUND : GroupConfig.Start.JOIN);
    swarmNode.begin();
    if (state.member()) {
      Duration limit = daemon.options().settings().leaderWait();
      swarmNode.manager().ifPresent(manager -> manager.awaitLeader(limit));
    }
    return swarmNode;
  }

  /**
   * Picks another Raft port if the stored one is taken. A worker does not hold that port, and the
   * Raft group learns it only when the node joins.
   */
  private static SwarmState joining(SwarmState stored, NodeDependencies daemon) {
    try {
      SwarmState state = ListenPorts.withFreeRaftPort(stored);
      if (!state.equals(stored)) {
        state.write(daemon.folder());
      }
      return state;
    } catch (IOException e) {
      throw new StartupException("cannot choose a port for Raft: " + e.getMessage(), e);
    }
  }

  /** Starts a node in a new role, after deleting the data that the role does not need. */
  static SwarmNode inRole(SwarmState state, NodeKeys nodeKeys, NodeDependencies daemon)
      throws IOException {
    if (!state.member()) {
      // After a crash, a state with "member" but no journal would start a new Raft group.
      state.as(NodeRole.WORKER, false).write(daemon.folder());
      JournalPlace.delete(daemon.folder());
      Directories.delete(OutputFiles.folder(daemon.folder()));
    }
    if (!state.isManager()) {
      nodeKeys.forgetShared();
    }
    state.write(daemon.folder());
    return restore(state, nodeKeys, daemon);
  }

  /** Creates a swarm. The state is written last, so that an interrupted attempt leaves no swarm. */
  static SwarmNode createSwarm(SwarmInit request, Meta meta, NodeDependencies daemon)
      throws IOException, AdvertiseAddress.Unusable {
    SwarmState state =
        SwarmBootstrap.state(request, daemon.options().defaultAdvertiseAddress(), daemon.folder());
    NodeKeys nodeKeys = NodeKeys.empty(daemon.folder());
    SwarmBootstrap swarmBootstrap =
        new SwarmBootstrap(request, state, nodeKeys, daemon.options().containers(), meta);
    SwarmNode swarmNode = new SwarmNode(state, nodeKeys, daemon, GroupConfig.Start.FOUND);
    try {
      ManagerSystem system = swarmNode.requireManager().system();
      system.awaitLed(FOUNDING);
      ManagerSystem.await(swarmBootstrap.in(system.commands()), FOUNDING);
      swarmNode.stateFile().write();
      swarmNode.begin();
      return swarmNode;
    } catch (IOException | RuntimeException e) {
      swarmNode.close();
      throw e;
    }
  }
}
