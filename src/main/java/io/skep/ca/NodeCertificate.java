package io.skep.ca;

/** In PEM: a node's secret key (PKCS #8), its certificate chain (leaf first) and trusted roots. */
public record NodeCertificate(String key, String chain, String trust) {
  @Override
  public String toString() {
    return "NodeCertificate[" + chain + "]";
  }
}
