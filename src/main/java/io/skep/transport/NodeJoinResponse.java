package io.skep.transport;

import java.util.List;

/**
 * The managers' response to a machine that has joined, with the IDs of its node and the swarm.
 *
 * @param role "manager" or {@code worker}
 * @param chain PEM: the node's certificate, followed by the rest of its chain
 * @param trust PEM: the trusted roots
 * @param managers the managers' control addresses, as host and port
 */
public record NodeJoinResponse(
    String node, String cluster, String role, String chain, String trust, List<String> managers) {
  public NodeJoinResponse {
    managers = List.copyOf(managers);
  }
}
