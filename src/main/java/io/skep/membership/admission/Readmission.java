package io.skep.membership.admission;

import io.skep.ca.Identity;
import io.skep.ca.PkiException;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.transport.ControlException;
import io.skep.transport.RejoinRequest;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node whose certificate is no longer valid gets a new one under its old ID.
 *
 * <p>It needs both the key of that certificate and a current join token. The key alone would be a
 * credential that never expires, and the token alone would let any machine take a node's tasks.
 */
public final class Readmission {
  private Readmission() {}

  /** Returns the node that signed the request; throws if its certificate is from another swarm. */
  public static NodeId verifiedNode(Cluster cluster, RejoinRequest request) {
    try {
      Identity signer =
          request.proof().verify(request.request(), String.valueOf(cluster.tlsInfo().trustRoot()));
      if (signer.cluster().equals(cluster.id())) {
        return signer.node();
      }
    } catch (PkiException e) {
      throw wrongSwarm(String.valueOf(e.getMessage()));
    }
    throw wrongSwarm("it names another swarm");
  }

  private static ControlException wrongSwarm(String reason) {
    return new ControlException(
        403,
        "this node's certificate is not one of the swarm at that address ("
            + reason
            + "): give the token and a manager of the node's own swarm");
  }

  /** Throws unless the node may rejoin in this role; {@code node} is null if it was removed. */
  public static void requireMayRejoin(
      NodeId id, @Nullable Node node, NodeRole role, NodeRole tokenRole) {
    if (node == null) {
      throw new ControlException(
          404,
          "node %s was removed from the swarm, and can only join as a new node: run \"docker swarm leave --force\" here, which removes its containers, and join again"
              .formatted(id));
    }
    if (role == NodeRole.MANAGER && tokenRole != NodeRole.MANAGER) {
      throw new ControlException(
          403,
          "node %s is a manager (expected: the token from \"docker swarm join-token manager\")"
              .formatted(id));
    }
    if (node.isReady()) {
      // Status 503, because a retry succeeds once the leader notices that the node is down.
      throw new ControlException(
          503,
          "node %s is connected to the swarm (expected: down); is this host a copy of it?"
              .formatted(id));
    }
  }
}
