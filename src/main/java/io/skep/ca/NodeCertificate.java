package io.skep.ca;

/**
 * A node's key, certificate and trusted roots.
 *
 * @param key PEM of PKCS #8; a secret
 * @param chain PEM: the node's certificate, followed by the rest of its chain
 * @param trust PEM: the trusted roots, one or more
 */
public record NodeCertificate(String key, String chain, String trust) {
  @Override
  public String toString() {
    return "NodeCertificate[" + chain + "]";
  }
}
