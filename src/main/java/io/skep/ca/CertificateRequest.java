package io.skep.ca;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A node's new private key (PKCS #8), which never leaves the node, and the request to certify it
 * (PKCS #10), both in PEM. The CA ignores the request's subject and sets the identity it verified.
 */
public record CertificateRequest(String key, String request) {
  private static final X500Name PLACEHOLDER_SUBJECT = new X500Name("CN=swarm-node");

  /** Creates a P-256 key pair and its request. */
  public static CertificateRequest create(SecureRandom random) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      KeyPair keys = generator.generateKeyPair();
      return new CertificateRequest(
          Pem.ofKey(keys.getPrivate()),
          Pem.of(
              new JcaPKCS10CertificationRequestBuilder(PLACEHOLDER_SUBJECT, keys.getPublic())
                  .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))));
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("ECDSA on P-256 is not available in this JDK", e);
    }
  }

  @Override
  public String toString() {
    return "CertificateRequest[" + request + "]";
  }
}
