package io.skep.access;

import io.skep.model.Principal;

/**
 * The sender of a request, authenticated by the port that received it.
 *
 * @param principal recorded with the events that the request causes
 * @param role its role in the swarm now, which may be lower than the one in its certificate
 */
public record Caller(Principal principal, Role role) {
  /** The caller's relation to the swarm. */
  public enum Role {
    UNAUTHENTICATED,
    /** Has a certificate, but its node was removed from the swarm or is unknown. */
    UNKNOWN_NODE,
    WORKER,
    MANAGER,
    /** A client of the Docker API. */
    CLIENT
  }

  /** Returns a caller of the Docker API: a client, or a manager that sends its own request. */
  public static Caller ofApi(Principal principal) {
    return new Caller(principal, principal.isClient() ? Role.CLIENT : Role.MANAGER);
  }
}
