package io.skep.transport;

import io.skep.model.spec.node.NodeDescription;
import org.jspecify.annotations.Nullable;

/**
 * A machine's request to join. It contains no node ID, because the managers assign one.
 *
 * @param token the join token; a secret, sent only to a manager whose CA matches the token's digest
 * @param request PEM of a certificate signing request
 * @param availability active, pause or drain, as in Docker; null for active
 * @param address the address at which other nodes reach the machine, without a port
 * @param control the machine's host:port for node-to-node requests, used if it becomes a manager
 */
public record NodeJoinRequest(
    String token,
    String request,
    @Nullable String availability,
    @Nullable String address,
    @Nullable String control,
    @Nullable NodeDescription description) {
  /** Leaves out the token. */
  @Override
  public String toString() {
    return "NodeJoinRequest[" + address + ", " + control + "]";
  }
}
