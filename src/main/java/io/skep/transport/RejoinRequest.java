package io.skep.transport;

import io.skep.ca.IdentityProof;
import java.util.Objects;

/**
 * Requests a new certificate, under the same node ID, for a node whose certificate is invalid.
 *
 * @param token the join token; a secret, sent only to a manager verified by its digest
 * @param request PEM of a certificate request
 */
public record RejoinRequest(String token, String request, IdentityProof proof) {
  public RejoinRequest {
    Objects.requireNonNull(token, "token");
    Objects.requireNonNull(request, "request");
    Objects.requireNonNull(proof, "proof");
  }

  @Override
  public String toString() {
    return "RejoinRequest[" + proof.chain() + "]";
  }
}
