package io.skep.daemon.swarm;

import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.http.ApiException;
import io.skep.api.resource.ErrorResponses;
import io.skep.daemon.manager.JournalOpener;
import io.skep.daemon.manager.ManagerSystem;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.ClusterCommand.StartBranch;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.Cause;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.raft.GroupConfig;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.Volumes;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

  /** Returns the action that restarts a running manager as the only one, with all its data. */
  static NodeStart.Starter of(SwarmNode manager, NodeDependencies dependencies, Meta meta) {
    requireEvents(manager);
    SwarmState state = manager.state().withRole(NodeRole.MANAGER, true); // true: a Raft member
    // Remember the last committed event. Forcing also commits later entries, at whose indexes the
    // other managers may have committed different ones.
    long committed = manager.requireManager().system().journal().log().lastIndex();
    return () -> open(state, manager.context().keys(), dependencies, committed, meta);
  }

  /**
   * Throws if this manager lacks the swarm's events. A new manager that is not a Raft member yet
   * must have read them up to its own promotion. With the built-in Raft journal, an unread log is
   * accepted unless an error caused it, because after a crash a member applies its log only once
   * there is a leader.
   */
  private static void requireEvents(SwarmNode manager) {
    ManagerSystem system = manager.requireManager().system();
    var self = system.view().current().node(manager.state().nodeId());
    if (!manager.state().member() && self.filter(node -> isManager(node.value())).isEmpty()) {
      throw new ApiException(
          503,
          "this new manager has only a part of the swarm's events: force the new cluster on a"
              + " manager that has been one for longer, or restore a backup");
    }
    Optional<String> obstacle =
        JournalOpener.joinBlocker(system, manager.context().settings().all())
            .or(
                () ->
                    system
                        .notLoadedReason()
                        .filter(reason -> !reason.equals(LocalNodeStatus.LOG_UNREAD_ERROR)));
    if (obstacle.isPresent()) {
      throw new ApiException(503, obstacle.get());
    }
  }

  private static SwarmNode open(
      SwarmState state, NodeKeys nodeKeys, NodeDependencies dependencies, long committed, Meta meta)
      throws IOException {
    SwarmNode soleManager =
        new SwarmNode(state, nodeKeys, dependencies, GroupConfig.Start.FORCE_NEW_GROUP);
    try {
      soleManager.stateFile().write();
      ManagerSystem system = soleManager.requireManager().system();
      system.awaitLeadership(NodeStart.BOOTSTRAP_TIMEOUT);
      startBranch(system, committed, meta);
      detachUncertainVolumes(system, meta);
      recordMembership(state, system, meta);
      ManagerSystem.await(demoteOthers(state, system, meta), NodeStart.BOOTSTRAP_TIMEOUT);
      soleManager.start();
      return soleManager;
    } catch (IOException | RuntimeException e) {
      soleManager.close();
      throw e;
    }
  }

  /** Records that the history forks: events after this index may differ on the lost managers. */
  private static void startBranch(ManagerSystem system, long after, Meta meta) {
    // false: the old swarm does not keep running separately.
    Branch branch = new Branch(new IdSource(new SecureRandom()).next(), after, false);
    ManagerSystem.await(
        system
            .commands()
            .cluster(new StartBranch(branch), meta)
            .thenAccept(ErrorResponses::requireDone),
        NodeStart.BOOTSTRAP_TIMEOUT);
  }

  /** Detaches cluster volumes from nodes to which the lost managers may have attached them. */
  private static void detachUncertainVolumes(ManagerSystem system, Meta meta) {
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
                            new VolumeCommand.DetachFromHosts(
                                Volumes.possiblyAttachedHosts(view, entry.value())),
                            meta),
                    NodeStart.BOOTSTRAP_TIMEOUT));
  }

  /** Records this node as a manager, even if its promotion or demotion was in progress. */
  private static void recordMembership(SwarmState state, ManagerSystem system, Meta meta) {
    Node self = system.view().current().node(state.nodeId()).orElseThrow().value();
    List<NodeCommand> commands = new ArrayList<>();
    if (!isManager(self)) {
      commands.add(new UpdateNode(self.spec().withRole(NodeRole.MANAGER), self.revision()));
    }
    if (self.managerStatus() == null) {
      commands.add(
          new SetManagerStatus(
              new ManagerStatus(true, Reachability.REACHABLE, state.controlAddress())));
    }
    for (NodeCommand command : commands) {
      var result = system.commands().node(state.nodeId(), command, meta);
      ManagerSystem.await(
          result.thenAccept(ErrorResponses::requireDone), NodeStart.BOOTSTRAP_TIMEOUT);
    }
  }

  private static boolean isManager(Node node) {
    return NodeRole.MANAGER.is(node.spec().role());
  }

  private static CompletableFuture<?> demoteOthers(
      SwarmState state, ManagerSystem system, Meta meta) {
    CompletableFuture<?> demotions = CompletableFuture.completedFuture(null);
    Meta demotionMeta =
        new Meta(
            meta.time(),
            meta.principal(),
            Cause.command(
                new IdSource(new SecureRandom()).next(), "a new cluster was forced elsewhere"));
    for (Map.Entry<NodeId, Versioned<Node>> each : system.view().current().nodes().entrySet()) {
      Node node = each.getValue().value();
      if (each.getKey().equals(state.nodeId()) || !isManager(node)) {
        continue;
      }
      NodeSpec spec = node.spec();
      NodeSpec worker = spec.withRole(NodeRole.WORKER);
      demotions =
          CompletableFuture.allOf(
              demotions,
              system
                  .commands()
                  .node(each.getKey(), new SetManagerStatus(null), demotionMeta)
                  .thenCompose(
                      done ->
                          system
                              .commands()
                              .node(
                                  each.getKey(),
                                  new UpdateNode(worker, node.revision()),
                                  demotionMeta))
                  .toCompletableFuture());
    }
    return demotions;
  }
}
