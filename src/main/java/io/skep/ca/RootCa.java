package io.skep.ca;

import io.skep.model.spec.node.TlsInfo;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The root CA of a swarm with the same properties as SwarmKit's: ECDSA on P-256, {@code
 * CN=swarm-ca}, valid for 20 years, backdated by an hour. The certificate is PEM; the key, a
 * secret, is PEM of PKCS #8 with the named curve.
 */
public record RootCa(String certificate, String key, TlsInfo tlsInfo) {

  /** A PrintableString, as in Go, since the API returns these bytes as the issuer's subject. */
  private static final X500Name NAME =
      new X500NameBuilder(BCStyle.INSTANCE)
          .addRDN(BCStyle.CN, new DERPrintableString("swarm-ca"))
          .build();

  private static final Duration VALIDITY = Duration.ofDays(20 * 365);
  private static final Duration MIN_REMAINING_VALIDITY = Duration.ofDays(365);
  private static final int SERIAL_BITS = 159;

  public static RootCa create(Instant now, SecureRandom random) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      KeyPair keys = generator.generateKeyPair();
      X509CertificateHolder certificate = certificate(keys, now, random);
      return new RootCa(Pem.of(certificate), Pem.ofKey(keys.getPrivate()), info(certificate));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new IllegalStateException("ECDSA on P-256 is not available in this JDK", e);
    }
  }

  /**
   * Uses a root that an operator provides. Throws {@link PkiException} if certificate and key do
   * not match, it is not a CA certificate, or it is not valid now.
   */
  public static RootCa of(String certificatePem, String keyPem, Instant now) {
    X509Certificate certificate = Pem.firstCertificate(certificatePem);
    if (certificate.getBasicConstraints() < 0) {
      throw new PkiException("CA certificate is not a CA's (expected: CA:TRUE)");
    }
    try {
      certificate.checkValidity(Date.from(now));
      KeyPairs.requireMatch(certificate.getPublicKey(), Pem.privateKey(keyPem));
      X509CertificateHolder holder = new JcaX509CertificateHolder(certificate);
      return new RootCa(Pem.of(holder), Pem.ofKey(Pem.privateKey(keyPem)), info(holder));
    } catch (CertificateException e) {
      throw new PkiException("CA certificate: " + e.getMessage(), e);
    } catch (IOException e) {
      throw new PkiException("CA certificate cannot be encoded as PEM", e);
    }
  }

  /**
   * Validates a root whose key the swarm does not have, and returns its TLS info for the API.
   * Throws {@link PkiException} unless it is a single CA certificate, valid now and for another
   * year.
   */
  public static TlsInfo validate(String certificatePem, Instant now) {
    X509Certificate certificate = Pem.firstCertificate(certificatePem);
    if (Pem.certificates(certificatePem).size() > 1) {
      throw new PkiException("the desired CA certificate cannot contain multiple certificates");
    }
    if (certificate.getBasicConstraints() < 0) {
      throw new PkiException("CA certificate is not a CA's (expected: CA:TRUE)");
    }
    try {
      certificate.checkValidity(Date.from(now));
      if (certificate.getNotAfter().toInstant().isBefore(now.plus(MIN_REMAINING_VALIDITY))) {
        throw new PkiException("CA certificate expires too soon");
      }
      return info(new JcaX509CertificateHolder(certificate));
    } catch (CertificateException | IOException e) {
      throw new PkiException("CA certificate: " + e.getMessage(), e);
    }
  }

  /** Whether both texts start with the same certificate; false if one of them cannot be read. */
  public static boolean isSame(String oneCertificate, String otherCertificate) {
    try {
      return isSameOrThrow(oneCertificate, otherCertificate);
    } catch (PkiException unreadable) {
      return false;
    }
  }

  public static boolean isSameOrThrow(String oneCertificate, String otherCertificate) {
    return Pem.firstCertificate(oneCertificate).equals(Pem.firstCertificate(otherCertificate));
  }

  /**
   * Cross-signs a root with another one, so that nodes that only trust the issuer accept
   * certificates signed by the subject. Does not need the subject's key. Returns the PEM of an
   * intermediate certificate that is valid as long as the subject is, so that a root which has
   * expired, or was created under a wrong clock, can still be replaced.
   */
  public static String crossSign(
      String subject, String issuer, String issuerKey, SecureRandom random) {
    X509Certificate subjectCert = Pem.firstCertificate(subject);
    X509Certificate issuerCert = Pem.firstCertificate(issuer);
    PrivateKey signingKey = Pem.privateKey(issuerKey);
    KeyPairs.requireMatch(issuerCert.getPublicKey(), signingKey);
    try {
      JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
      JcaX509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              new JcaX509CertificateHolder(issuerCert).getSubject(),
              new BigInteger(SERIAL_BITS, random),
              subjectCert.getNotBefore(),
              subjectCert.getNotAfter(),
              new JcaX509CertificateHolder(subjectCert).getSubject(),
              subjectCert.getPublicKey());
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          ids.createSubjectKeyIdentifier(subjectCert.getPublicKey()));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          ids.createAuthorityKeyIdentifier(issuerCert.getPublicKey()));
      return Pem.of(
          builder.build(
              new JcaContentSignerBuilder(KeyPairs.algorithm(signingKey)).build(signingKey)));
    } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
      throw new PkiException("the CA key cannot sign: " + e.getMessage(), e);
    }
  }

  private static TlsInfo info(X509CertificateHolder certificate) throws IOException {
    return new TlsInfo(
        Pem.of(certificate),
        base64(certificate.getSubject().getEncoded()),
        base64(certificate.getSubjectPublicKeyInfo().getEncoded()));
  }

  private static X509CertificateHolder certificate(KeyPair keys, Instant now, SecureRandom random)
      throws GeneralSecurityException, OperatorCreationException, IOException {
    Instant from = now.minus(Duration.ofHours(1));
    JcaX509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            NAME,
            new BigInteger(SERIAL_BITS, random),
            Date.from(from),
            Date.from(from.plus(VALIDITY)),
            NAME,
            keys.getPublic());
    builder.addExtension(
        Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
    builder.addExtension(
        Extension.subjectKeyIdentifier,
        false,
        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
    return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  public String toString() {
    return "RootCa[" + certificate + "]";
  }
}
