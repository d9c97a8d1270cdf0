package io.skep.transport;

import io.skep.ca.IdentityProof;
import java.util.Objects;

/**
 * Requests a new certificate, under the same node ID, for a node whose certificate is invalid.
 *
 * @param token the secret join token; sent only to a manager whose CA matches the digest in it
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
