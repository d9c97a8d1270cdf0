package io.skep.ca;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/** Checks that an external CA signed what it was asked to sign. */
final class CertificateCheck {
  private static final List<String> SERVER_AND_CLIENT_AUTH_OIDS =
      List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  private CertificateCheck() {}

  /** Throws unless the chain certifies the request's key and the identity, under a trusted root. */
  static void requireMatchesRequest(
      String chain, String requestPem, Identity identity, String trustedRoots) {
    X509Certificate leaf = Pem.firstCertificate(chain);
    if (!leaf.getPublicKey().equals(key(requestPem))) {
      throw new PkiException("the external CA certified another key (expected: the request's)");
    }
    if (!Identity.of(leaf).filter(identity::equals).isPresent()) {
      throw new PkiException(
          "the external CA certified "
              + leaf.getSubjectX500Principal()
              + " (expected: CN="
              + identity.node()
              + ", OU="
              + identity.role().organizationalUnit()
              + ", O="
              + identity.cluster()
              + ")");
    }
    requireServerAndClientAuth(leaf);
    JoinTrust.requireValid(chain, trustedRoots); // leads to a trusted root, and is valid now
  }

  private static void requireServerAndClientAuth(X509Certificate leaf) {
    try {
      List<String> usages = leaf.getExtendedKeyUsage();
      if (usages != null && !usages.containsAll(SERVER_AND_CLIENT_AUTH_OIDS)) {
        throw new PkiException(
            "the external CA's certificate is for "
                + usages
                + " (expected: \"server auth\" and \"client auth\" in its profile)");
      }
    } catch (CertificateParsingException e) {
      throw new PkiException("the external CA's certificate: " + e.getMessage(), e);
    }
  }

  /** Throws unless the certificate has the root's key and is signed by one of the issuers. */
  static void requireCrossSigned(String crossSigned, String rootPem, String issuersPem) {
    X509Certificate certificate = Pem.firstCertificate(crossSigned);
    if (!certificate.getPublicKey().equals(Pem.firstCertificate(rootPem).getPublicKey())
        || certificate.getBasicConstraints() < 0) {
      throw new PkiException(
          "the external CA did not sign the next root (expected: its key, CA:TRUE)");
    }
    if (Pem.certificates(issuersPem).stream().noneMatch(root -> isSignedBy(certificate, root))) {
      throw new PkiException("x509: certificate signed by unknown authority");
    }
  }

  static boolean isSignedBy(X509Certificate certificate, X509Certificate root) {
    try {
      certificate.verify(root.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static PublicKey key(String requestPem) {
    try {
      return new JcaPKCS10CertificationRequest(Pem.certificateRequest(requestPem)).getPublicKey();
    } catch (GeneralSecurityException e) {
      throw new PkiException("certificate request: " + e.getMessage(), e);
    }
  }
}
