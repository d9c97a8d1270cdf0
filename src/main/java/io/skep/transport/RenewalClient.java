package io.skep.transport;

import java.util.concurrent.CompletionStage;

/**
 * Requests a node's certificate and its policy from the managers. The leader calls itself directly.
 */
public interface RenewalClient {
  /** Requests a certificate for a new key. */
  CompletionStage<RenewalResponse> renew(RenewalRequest ask);

  /**
   * Requests the certificate policy and the nodes removed since.
   *
   * @param known the {@link io.skep.ca.Roster#index} that this node knows
   */
  CompletionStage<CertificatePolicy> policy(long known);

  /** Whether this node can get a certificate although no other node accepts its present one. */
  default boolean issuesItself() {
    return false;
  }
}
