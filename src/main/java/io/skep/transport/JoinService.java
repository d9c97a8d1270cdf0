package io.skep.transport;

import io.skep.ca.Identity;
import io.skep.model.NodeId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Implements the routes for joining a swarm and renewing node certificates, on each manager.
 *
 * <p>{@link #admit}, {@link #readmit} and {@link #renew} are called on the leader only. They fail
 * with a {@link ControlException}.
 */
public interface JoinService {
  /** PEM of the root certificate, byte for byte as it was hashed for the current join tokens. */
  String rootCertificate();

  List<ManagerAddress> managers();

  LeaderInfo leader();

  /**
   * Returns the role and issuer that a node's certificate should have. Throws if this manager does
   * not know the node, or may lag behind {@code knownIndex}: the last removal that the node knows.
   */
  CertificatePolicy policy(NodeId node, long knownIndex);

  /** Admits the machine with this IP address if its join token is valid. */
  CompletionStage<NodeJoinResponse> admit(NodeJoinRequest request, String clientAddress);

  /** Certifies a node's new key for its current role in the swarm. */
  CompletionStage<RenewalResponse> renew(NodeId node, RenewalRequest request);

  /** Certifies a new key of a node whose certificate is no longer valid, given a join token. */
  CompletionStage<RenewalResponse> readmit(RejoinRequest request, String clientAddress);

  /** The error for an invalid join token, with Swarm's message. */
  static ControlException invalidToken() {
    return new ControlException(
        400,
        "rpc error: code = InvalidArgument desc = A valid join token is necessary to join this"
            + " cluster");
  }

  /** The error for a node that has been removed, with Swarm's message. */
  static ControlException unknownNode(Identity peer) {
    return new ControlException(
        404, "rpc error: code = NotFound desc = node " + peer.node() + " not found");
  }
}
