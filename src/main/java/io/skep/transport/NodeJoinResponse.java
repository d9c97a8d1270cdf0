package io.skep.transport;

import java.util.List;

/**
 * The managers' response to a machine that has joined.
 *
 * @param node its id
 * @param cluster the swarm's id
 * @param role of Docker's node spec, manager or worker
 * @param chain PEM: its certificate, followed by the rest of its chain
 * @param trust PEM: the trusted roots
 * @param managers control addresses, host and port
 */
public record NodeJoinResponse(
    String node, String cluster, String role, String chain, String trust, List<String> managers) {
  /** Copies the list. */
  public NodeJoinResponse {
    managers = List.copyOf(managers);
  }
}
