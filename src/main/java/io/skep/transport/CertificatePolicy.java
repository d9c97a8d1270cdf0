package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Roster;
import org.jspecify.annotations.Nullable;

/**
 * What a node's certificate should be, according to a manager. The node renews its certificate if
 * it differs.
 *
 * @param role {@code manager} or {@code worker}
 * @param issuerPublicKey of the current CA: base64 of its public key's DER, as in {@link
 *     io.skep.model.spec.node.TlsInfo}
 * @param trust PEM of the roots that nodes should trust
 * @param roster the current managers and the removed nodes; null from managers of older versions
 */
public record CertificatePolicy(
    String role, String issuerPublicKey, String trust, @Nullable Roster roster) {
  /** Whether a node with these credentials must request a new certificate. */
  public boolean asksToRenew(Credentials credentials) {
    return !credentials.identity().role().is(role)
        || !issuerPublicKey.equals(credentials.tlsInfo().certIssuerPublicKey());
  }
}
