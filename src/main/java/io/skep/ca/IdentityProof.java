package io.skep.ca;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/**
 * Proves which node requests a certificate when TLS cannot, because the node's current certificate
 * has expired or is not valid yet. The proof only identifies the node; it grants no access.
 *
 * @param chain PEM: the node's current certificate, followed by the rest of its chain
 * @param signature Base64: the signature of the certificate request by that certificate's key
 */
public record IdentityProof(String chain, String signature) {
  private static final String SIGNATURE_PREFIX = "skep: certify this key for the same node\n";
  private static final int MAX_CHAIN_LENGTH = 8;

  public IdentityProof {
    Objects.requireNonNull(chain, "chain");
    Objects.requireNonNull(signature, "signature");
  }

  /** Signs a certificate request for a new key with the node's current key. */
  public static IdentityProof of(NodeCertificate current, String request) {
    PrivateKey key = Pem.privateKey(current.key());
    try {
      Signature signer = Signature.getInstance(KeyPairs.algorithm(key));
      signer.initSign(key);
      signer.update(bytesToSign(request));
      return new IdentityProof(current.chain(), Base64.getEncoder().encodeToString(signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new PkiException("the node's key cannot sign: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the node that signed the request, given the trusted roots as PEM. Ignores validity
   * dates. Throws {@link PkiException} if the chain or the signature does not verify.
   */
  public Identity verify(String request, String roots) {
    List<X509Certificate> certificates = Pem.certificates(chain);
    if (certificates.size() > MAX_CHAIN_LENGTH
        || !chainsToRoot(certificates, Pem.certificates(roots))) {
      throw new PkiException("x509: certificate signed by unknown authority");
    }
    X509Certificate leaf = certificates.getFirst();
    if (!isSignedWith(leaf, request)) {
      throw new PkiException("the request is not signed with the key of the certificate");
    }
    return Identity.of(leaf).orElseThrow(() -> new PkiException("certificate is not a node's"));
  }

  private static boolean chainsToRoot(List<X509Certificate> chain, List<X509Certificate> roots) {
    X509Certificate first = chain.getFirst();
    if (roots.stream().anyMatch(root -> CertificateCheck.isSignedBy(first, root))) {
      return true;
    }
    return chain.size() > 1
        && chain.get(1).getBasicConstraints() >= 0
        && CertificateCheck.isSignedBy(first, chain.get(1))
        && chainsToRoot(chain.subList(1, chain.size()), roots);
  }

  private boolean isSignedWith(X509Certificate certificate, String request) {
    try {
      Signature verifier = Signature.getInstance(KeyPairs.algorithm(certificate.getPublicKey()));
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(bytesToSign(request));
      return verifier.verify(Base64.getDecoder().decode(signature));
    } catch (GeneralSecurityException | IllegalArgumentException malformed) {
      return false;
    }
  }

  private static byte[] bytesToSign(String request) {
    return (SIGNATURE_PREFIX + request).getBytes(StandardCharsets.UTF_8);
  }
}
