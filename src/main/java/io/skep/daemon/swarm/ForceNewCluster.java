package io.skep.daemon.swarm;

import io.skep.api.resource.ErrorResponses;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterCommand.StartBranch;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.raft.GroupConfig;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Restores a swarm that has permanently lost most of its managers, with this node as its only
 * manager.
 *
 * <p>All other managers are demoted. If they were accepted as managers again, they could form a
 * majority with the old log, and the swarm would be split.
 */
final class ForceNewCluster {
  private ForceNewCluster() {}

  /** Returns how to start a manager, which still runs, as the only one, with all data it has. */
  static NodeStart.Opening of(SwarmNode manager, NodeDependencies around, Meta meta) {
    SwarmState state = manager.state();
    // Forcing also commits entries in whose place the other managers may have committed others.
    long committed = manager.requireManager().system().journal().log().lastIndex();
    return () -> open(state, manager.context().keys(), around, committed, meta);
  }

  private static SwarmNode open(
      SwarmState state, NodeKeys nodeKeys, NodeDependencies around, long committed, Meta meta) {
    SwarmNode alone = new SwarmNode(state, nodeKeys, around, GroupConfig.Start.FORCE_NEW_GROUP);
    try {
      ManagerSystem system = alone.requireManager().system();
      system.awaitLed(NodeStart.FOUNDING);
      startBranch(system, committed, meta);
      doubtVolumes(system, meta);
      ManagerSystem.await(demoteOthers(state, system, meta), NodeStart.FOUNDING);
      alone.begin();
      return alone;
    } catch (RuntimeException e) {
      alone.close();
      throw e;
    }
  }

  private static void startBranch(ManagerSystem system, long after, Meta meta) {
    Branch branch = new Branch(new IdSource(new SecureRandom()).next(), after, false);
    ManagerSystem.await(
        system
            .commands()
            .cluster(new StartBranch(branch), meta)
            .thenAccept(ErrorResponses::requireDone),
        NodeStart.FOUNDING);
  }

  /** The other managers may have moved a cluster volume without this one. */
  private static void doubtVolumes(ManagerSystem system, Meta meta) {
    SwarmView view = system.view().current();
    view.shared()
        .volumes()
        .all()
        .forEach(
            (id, entry) ->
                ManagerSystem.await(
                    system
                        .commands()
                        .volume(
                            id,
                            new VolumeCommand.DoubtVolume(Volumes.suspects(view, entry.value())),
                            meta),
                    NodeStart.FOUNDING));
  }

  private static CompletableFuture<?> demoteOthers(
      SwarmState state, ManagerSystem system, Meta meta) {
    CompletableFuture<?> all = CompletableFuture.completedFuture(null);
    Meta cause =
        new Meta(
            meta.time(),
            meta.principal(),
            Cause.command(
                new IdSource(new SecureRandom()).next(), "a new cluster was forced elsewhere"));
    for (Map.Entry<NodeId, Versioned<Node>> each : system.view().current().nodes().entrySet()) {
      Node node = each.getValue().value();
      if (each.getKey().equals(state.nodeId()) || !NodeRole.MANAGER.is(node.spec().role())) {
        continue;
      }
      NodeSpec spec = node.spec();
      NodeSpec worker = spec.withRole(NodeRole.WORKER);
      all =
          CompletableFuture.allOf(
              all,
              system
                  .commands()
                  .node(each.getKey(), new SetManagerStatus(null), cause)
                  .thenCompose(
                      done ->
                          system
                              .commands()
                              .node(each.getKey(), new UpdateNode(worker, node.revision()), cause))
                  .toCompletableFuture());
    }
    return all;
  }
}
