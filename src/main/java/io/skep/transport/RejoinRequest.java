package io.skep.transport;

import io.skep.ca.IdentityProof;
import java.util.Objects;

/**
 * The request of a node whose certificate is no longer valid for a new one under the same ID.
 *
 * @param token the whole join token; a secret, sent only to a manager verified by its digest
 * @param request PEM of a certificate request
 */
public record RejoinRequest(String token, String request, IdentityProof proof) {
  /** Checks that a request from the network is complete. */
  public RejoinRequest {
    Objects.requireNonNull(token, "token");
    Objects.requireNonNull(request, "request");
    Objects.requireNonNull(proof, "proof");
  }

  /** Leaves out the token. */
  @Override
  public String toString() {
    return "RejoinRequest[" + proof.chain() + "]";
  }
}
