package io.skep.ca;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.util.IPAddress;

/**
 * Signs the certificates of a swarm's nodes.
 *
 * <p>During a root rotation it signs with the new key and appends the new root, cross-signed by the
 * old one, so that a node that trusts only the old root accepts the certificate too.
 */
public final class CertificateAuthority {
  /** How far a certificate's validity is backdated, to tolerate clock skew. */
  public static final Duration BACKDATED = Duration.ofHours(1);

  private static final int SERIAL_BITS = 159;
  private static final int MIN_KEY_BITS = 256;

  private final X509Certificate certificate;
  private final PrivateKey key;
  private final String intermediates;
  private final SecureRandom random;

  private CertificateAuthority(
      X509Certificate certificate, PrivateKey key, String intermediates, SecureRandom random) {
    this.certificate = certificate;
    this.key = key;
    this.intermediates = intermediates;
    this.random = random;
  }

  /** Throws {@link PkiException} unless the certificate is a CA's and the key matches it. */
  public static CertificateAuthority of(String certificatePem, String keyPem) {
    return of(certificatePem, keyPem, "");
  }

  /** Also takes intermediates (PEM, may be empty) to append to each signed certificate. */
  public static CertificateAuthority of(
      String certificatePem, String keyPem, String intermediates) {
    X509Certificate certificate = Pem.firstCertificate(certificatePem);
    PrivateKey key = Pem.privateKey(keyPem);
    if (certificate.getBasicConstraints() < 0) {
      throw new PkiException("CA certificate is not a CA's (expected: CA:TRUE)");
    }
    KeyPairs.requireMatch(certificate.getPublicKey(), key);
    return new CertificateAuthority(certificate, key, intermediates, new SecureRandom());
  }

  public String certificatePem() {
    return Pem.of(certificate);
  }

  /**
   * Issues a node certificate for the request's key. The validity starts {@link #BACKDATED} before
   * now and never exceeds that of the root.
   *
   * @return PEM of the node's certificate, followed by the rest of its chain
   * @throws PkiException if the request is not signed by its own key, or its key is too weak
   */
  public String sign(String requestPem, Identity identity, Duration validity, Instant now) {
    PublicKey publicKey = verifiedPublicKey(requestPem);
    Instant rootExpiry = certificate.getNotAfter().toInstant();
    Instant end = now.plus(validity);
    X500Name subject =
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.O, identity.cluster().value())
            .addRDN(BCStyle.OU, identity.role().organizationalUnit())
            .addRDN(BCStyle.CN, identity.node().value())
            .build();
    return certify(
            publicKey,
            subject,
            subjectAltNames(identity),
            List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
            now.minus(BACKDATED),
            end.isAfter(rootExpiry) ? rootExpiry : end)
        + intermediates;
  }

  /** Like {@link #sign}, for an API server with these hosts; without hosts, for a client only. */
  public String signForApi(
      String requestPem, String name, Collection<String> hosts, Instant now, Instant end) {
    GeneralName[] names =
        hosts.stream()
            .map(
                host ->
                    new GeneralName(
                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName,
                        host))
            .toArray(GeneralName[]::new);
    return certify(
        verifiedPublicKey(requestPem),
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.OU, "skep-api")
            .addRDN(BCStyle.CN, new DERUTF8String(name))
            .build(),
        new GeneralNames(names),
        List.of(hosts.isEmpty() ? KeyPurposeId.id_kp_clientAuth : KeyPurposeId.id_kp_serverAuth),
        now.minus(BACKDATED),
        end);
  }

  private static PublicKey verifiedPublicKey(String requestPem) {
    try {
      JcaPKCS10CertificationRequest request =
          new JcaPKCS10CertificationRequest(Pem.certificateRequest(requestPem));
      PublicKey requestedKey = request.getPublicKey();
      if (!(requestedKey instanceof ECPublicKey ec)
          || ec.getParams().getOrder().bitLength() < MIN_KEY_BITS) {
        throw new PkiException(
            "certificate request: a key of "
                + requestedKey.getAlgorithm()
                + " (expected: EC, P-256 up)");
      }
      if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(requestedKey))) {
        throw new PkiException("certificate request: not signed by its own key");
      }
      return requestedKey;
    } catch (GeneralSecurityException | OperatorCreationException | PKCSException e) {
      throw new PkiException("certificate request: " + e.getMessage(), e);
    }
  }

  private String certify(
      PublicKey publicKey,
      X500Name subject,
      GeneralNames names,
      List<KeyPurposeId> purposes,
      Instant from,
      Instant to) {
    try {
      JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              new JcaX509CertificateHolder(certificate).getSubject(),
              new BigInteger(SERIAL_BITS, random),
              Date.from(from),
              Date.from(to),
              subject,
              publicKey);
      builder.addExtension(
          Extension.keyUsage,
          true,
          new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyEncipherment));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(purposes.toArray(KeyPurposeId[]::new)));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(publicKey));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          ids.createAuthorityKeyIdentifier(certificate.getPublicKey()));
      if (names.getNames().length > 0) {
        builder.addExtension(Extension.subjectAlternativeName, false, names);
      }
      return Pem.of(builder.build(new JcaContentSignerBuilder(algorithm()).build(key)));
    } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
      throw new PkiException("the CA key cannot sign: " + e.getMessage(), e);
    }
  }

  private static GeneralNames subjectAltNames(Identity identity) {
    return new GeneralNames(
        new GeneralName[] {
          new GeneralName(GeneralName.dNSName, identity.role().organizationalUnit()),
          new GeneralName(GeneralName.dNSName, identity.node().value())
        });
  }

  private String algorithm() {
    return KeyPairs.algorithm(key);
  }
}
