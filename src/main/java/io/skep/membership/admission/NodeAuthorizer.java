package io.skep.membership.admission;

import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which nodes may act in which role now. A certificate only states the role at the time it
 * was signed; the current role comes from this manager's view of the swarm's state.
 *
 * <p>A node that is not in the view was removed, was added so recently that the view does not
 * include it yet, or never existed. Removed nodes are always refused. Other unknown nodes are
 * refused by the leader, whose view is complete; other managers accept them as workers, which have
 * no access to secrets there.
 */
public final class NodeAuthorizer implements Predicate<Identity> {
  private final Credentials credentials;
  private volatile @Nullable ViewSource source;

  /** The view, and whether this manager is the leader and so has a complete view. */
  private record ViewSource(LiveView view, BooleanSupplier isLeader) {}

  public NodeAuthorizer(Credentials credentials) {
    this.credentials = credentials;
  }

  /** Sets the view and the leadership check. Until then, only workers are accepted. */
  public void setView(LiveView view, BooleanSupplier isLeader) {
    source = new ViewSource(view, isLeader);
  }

  /** Whether the node may act in its certificate's role, on the control port and in gossip. */
  @Override
  public boolean test(Identity peer) {
    ViewSource current = source;
    if (current == null) {
      return !peer.isManager();
    }
    SwarmView view = current.view().current();
    Optional<Node> node = view.node(peer.node()).map(Versioned::value);
    if (node.isEmpty()) {
      return !peer.isManager()
          && !view.removedNodes().has(peer.node())
          && !current.isLeader().getAsBoolean();
    }
    return !peer.isManager() || isManager(node.get());
  }

  /**
   * Whether the node may communicate with this manager as another manager. A manager that was
   * offline for long has an outdated view, and would never catch up if it refused unknown managers.
   * So, unless it is the leader, it also accepts those in its roster, the last manager list it got.
   */
  public boolean isPeer(NodeId peer) {
    ViewSource current = source;
    if (current != null) {
      SwarmView view = current.view().current();
      if (view.removedNodes().has(peer)) {
        return false;
      }
      if (view.node(peer).filter(node -> isManager(node.value())).isPresent()) {
        return true;
      }
      if (current.isLeader().getAsBoolean()) {
        return false;
      }
    }
    List<NodeId> rosterManagers = credentials.roster().managers();
    return rosterManagers.isEmpty() || rosterManagers.contains(peer);
  }

  /** A demoted manager remains a manager until it has left the Raft group. */
  private static boolean isManager(Node node) {
    return node.managerStatus() != null || NodeRole.MANAGER.is(node.spec().role());
  }
}
