package io.skep.ca;

import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/** Builds the request for an external CA to cross-sign a root certificate. */
final class CrossSignRequest {
  /** The profile in CFSSL's configuration that may sign CAs; the name is SwarmKit's. */
  private static final String PROFILE = "CA";

  private CrossSignRequest() {}

  /** Signs the request with the root's key, which proves the possession of that key. */
  static SignRequest of(String rootPem, String keyPem) {
    X509Certificate root = Pem.firstCertificate(rootPem);
    PrivateKey key = Pem.privateKey(keyPem);
    KeyPairs.requireMatch(root.getPublicKey(), key);
    try {
      String request =
          Pem.of(
              new JcaPKCS10CertificationRequestBuilder(
                      root.getSubjectX500Principal(), root.getPublicKey())
                  .build(new JcaContentSignerBuilder(KeyPairs.algorithm(key)).build(key)));
      String constraints = HexFormat.of().formatHex(new BasicConstraints(true).getEncoded());
      return new SignRequest(
          List.of(),
          request,
          subject(root),
          PROFILE,
          List.of(
              new SignRequest.Extension(Extension.basicConstraints.getId(), true, constraints)));
    } catch (OperatorCreationException | IOException e) {
      throw new PkiException("the next root's key cannot sign: " + e.getMessage(), e);
    }
  }

  private static SignRequest.Subject subject(X509Certificate root) {
    X500Name name = X500Name.getInstance(root.getSubjectX500Principal().getEncoded());
    String organization = attribute(name, BCStyle.O);
    String unit = attribute(name, BCStyle.OU);
    return new SignRequest.Subject(
        attribute(name, BCStyle.CN),
        organization.isEmpty() && unit.isEmpty()
            ? List.of()
            : List.of(new SignRequest.Name(organization, unit)));
  }

  static String attribute(X500Name name, ASN1ObjectIdentifier type) {
    RDN[] found = name.getRDNs(type);
    return found.length > 0 && found[0].getFirst().getValue() instanceof ASN1String text
        ? text.getString()
        : "";
  }
}
