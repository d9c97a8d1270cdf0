package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Roster;
import org.jspecify.annotations.Nullable;

/**
 * The role and issuer that a node's certificate should have, according to a manager. The node
 * renews its certificate if either differs.
 *
 * @param role {@code manager} or {@code worker}
 * @param issuerPublicKey the current CA's public key as base64 of its DER
 * @param trust PEM of the roots that nodes should trust
 * @param roster the current managers and the removed nodes; null from managers of older versions
 */
public record CertificatePolicy(
    String role, String issuerPublicKey, String trust, @Nullable Roster roster) {
  public boolean requiresRenewal(Credentials credentials) {
    return !credentials.identity().role().is(role)
        || !issuerPublicKey.equals(credentials.tlsInfo().certIssuerPublicKey());
  }
}
