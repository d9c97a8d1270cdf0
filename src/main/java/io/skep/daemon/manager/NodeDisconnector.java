package io.skep.daemon.manager;

import io.skep.ca.Credentials;
import io.skep.daemon.peers.NodeGossip;
import io.skep.entity.node.NodeEvent;
import io.skep.model.NodeId;
import io.skep.state.LoggedEvent;
import io.skep.state.RemovedNodes;
import io.skep.state.SwarmView;
import io.skep.transport.ControlServer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Closes this manager's connections to nodes that were removed or demoted. */
final class NodeDisconnector {
  /** Leaves time to notify the node over its open session. */
  private static final long DISCONNECT_DELAY_SECONDS = 1;

  private final Credentials credentials;
  private final NodeGossip gossip;
  private final Predicate<NodeId> isManager;
  private final CompletableFuture<ControlServer> server = new CompletableFuture<>();

  NodeDisconnector(Credentials credentials, NodeGossip gossip, Predicate<NodeId> isManager) {
    this.credentials = credentials;
    this.gossip = gossip;
    this.isManager = isManager;
  }

  void setServer(ControlServer controlServer) {
    server.complete(controlServer);
  }

  /** Rejects the certificates of nodes that are already removed, and drops them from the gossip. */
  void banRemovedNodes(RemovedNodes removed) {
    credentials.blockNodes(removed.all());
    removed.all().forEach(gossip::removeDepartedNode);
  }

  /** Must get every event after the state that was passed to {@link #banRemovedNodes}. */
  void onEvents(List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      switch (event.recorded().event()) {
        case NodeEvent.NodeRemoved removed -> {
          NodeId node = new NodeId(event.id());
          credentials.blockNodes(Set.of(node));
          gossip.removeDepartedNode(node);
          disconnect(node);
        }
        case NodeEvent.ManagerStatusChanged changed when changed.managerStatus() == null ->
            disconnect(new NodeId(event.id()));
        default -> event.archivedState().ifPresent(state -> onSnapshot(state.view()));
      }
    }
  }

  /** Handles a snapshot that replaces archived events, which may have affected any node. */
  private void onSnapshot(SwarmView view) {
    banRemovedNodes(view.removedNodes());
    view.removedNodes().all().forEach(this::disconnect);
    view.nodes().keySet().forEach(this::disconnect);
  }

  /** Closes the node's connections. A demoted manager can reconnect as a worker. */
  private void disconnect(NodeId node) {
    var _ =
        server.thenAcceptAsync(
            controlServer -> {
              if (!isManager.test(node)) {
                controlServer.disconnect(node);
              }
            },
            CompletableFuture.delayedExecutor(DISCONNECT_DELAY_SECONDS, TimeUnit.SECONDS));
  }
}
