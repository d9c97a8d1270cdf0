package io.skep.ca;

import io.skep.model.spec.node.TlsInfo;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** One immutable revision of a node's TLS key, certificate and roots, parsed from PEM. */
final class CredentialState {
  private static final String ALIAS_PREFIX = "node.";

  private final NodeCertificate nodeCertificate;
  private final String alias;
  private final List<X509Certificate> chain;
  private final PrivateKey key;
  private final List<X509Certificate> roots;
  private final X509TrustManager trust;
  private final Identity identity;

  /** Throws {@link PkiException} if key and certificate do not match, or are not a node's. */
  CredentialState(NodeCertificate nodeCertificate, long revision) {
    this.nodeCertificate = nodeCertificate;
    this.alias = ALIAS_PREFIX + revision;
    this.chain = Pem.certificates(nodeCertificate.chain());
    this.key = Pem.privateKey(nodeCertificate.key());
    this.roots = Pem.certificates(nodeCertificate.trust());
    this.trust = trustManagerFor(roots);
    KeyPairs.requireMatch(chain.getFirst().getPublicKey(), key);
    this.identity =
        Identity.of(chain.getFirst())
            .orElseThrow(
                () ->
                    new PkiException(
                        "certificate of "
                            + chain.getFirst().getSubjectX500Principal()
                            + " (expected: a node's)"));
  }

  static X509TrustManager trustManagerFor(List<X509Certificate> roots) {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (int i = 0; i < roots.size(); i++) {
        store.setCertificateEntry("root." + i, roots.get(i));
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      for (TrustManager manager : factory.getTrustManagers()) {
        if (manager instanceof X509TrustManager x509) {
          return x509;
        }
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("PKIX is not available in this JDK", e);
    }
    throw new IllegalStateException("PKIX in this JDK does not support X.509");
  }

  TlsInfo tlsInfo() {
    try {
      return new TlsInfo(
          nodeCertificate.trust(),
          Base64.getEncoder()
              .encodeToString(chain.getFirst().getIssuerX500Principal().getEncoded()),
          Base64.getEncoder().encodeToString(issuerKey()));
    } catch (GeneralSecurityException | IOException e) {
      throw new PkiException("certificate cannot be encoded as DER", e);
    }
  }

  /** The public key that signed the certificate: a trusted root's or an intermediate's. */
  private byte[] issuerKey() throws GeneralSecurityException, IOException {
    X509Certificate leaf = chain.getFirst();
    for (X509Certificate candidate : roots) {
      if (CertificateCheck.isSignedBy(leaf, candidate)) {
        return new JcaX509CertificateHolder(candidate).getSubjectPublicKeyInfo().getEncoded();
      }
    }
    for (X509Certificate candidate : chain.subList(1, chain.size())) {
      if (CertificateCheck.isSignedBy(leaf, candidate)) {
        return new JcaX509CertificateHolder(candidate).getSubjectPublicKeyInfo().getEncoded();
      }
    }
    throw new PkiException("certificate signed by unknown authority");
  }

  NodeCertificate nodeCertificate() {
    return nodeCertificate;
  }

  String alias() {
    return alias;
  }

  X509Certificate[] chain() {
    return chain.toArray(X509Certificate[]::new);
  }

  X509Certificate leaf() {
    return chain.getFirst();
  }

  PrivateKey key() {
    return key;
  }

  X509Certificate[] roots() {
    return roots.toArray(X509Certificate[]::new);
  }

  X509TrustManager trust() {
    return trust;
  }

  Identity identity() {
    return identity;
  }
}
