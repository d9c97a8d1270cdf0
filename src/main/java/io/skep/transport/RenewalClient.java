package io.skep.transport;

import java.util.concurrent.CompletionStage;

/** Requests a node's certificate and certificate policy from the managers. */
public interface RenewalClient {
  /** Requests a certificate for a new key. */
  CompletionStage<RenewalResponse> renew(RenewalRequest request);

  /** Requests the policy, with the nodes that were removed after the given log index. */
  CompletionStage<CertificatePolicy> policy(long knownIndex);

  /** Whether this node can get a certificate although no other node accepts its current one. */
  default boolean canSelfIssue() {
    return false;
  }
}
