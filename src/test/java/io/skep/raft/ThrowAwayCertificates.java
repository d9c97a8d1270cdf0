package io.skep.raft;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A temporary CA for one test, which issues certificates for managers. */
public final class ThrowAwayCertificates {
  private static final char[] NO_PASSWORD = new char[0];

  private final KeyPair caKeys;
  private final X509Certificate ca;

  private ThrowAwayCertificates(KeyPair caKeys, X509Certificate ca) {
    this.caKeys = caKeys;
    this.ca = ca;
  }

  public static ThrowAwayCertificates create() {
    try {
      var keys = keys();
      return new ThrowAwayCertificates(keys, sign("CN=ca", keys, "CN=ca", keys, true));
    } catch (GeneralSecurityException | OperatorCreationException | java.io.IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the TLS settings of a manager, with its own certificate. */
  public TransportSecurity of(String node, Isolation isolation) {
    try {
      var keys = keys();
      var certificate = sign("CN=ca", caKeys, "CN=" + node + ",OU=swarm-manager", keys, false);
      var own = KeyStore.getInstance("PKCS12");
      own.load(null, null);
      own.setKeyEntry(
          "own", keys.getPrivate(), NO_PASSWORD, new X509Certificate[] {certificate, ca});
      var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keyManagers.init(own, NO_PASSWORD);
      var trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      trusted.setCertificateEntry("ca", ca);
      var trustManagers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trustManagers.init(trusted);
      return new TransportSecurity(
          (X509ExtendedKeyManager) keyManagers.getKeyManagers()[0],
          new NameBlind(
              (X509ExtendedTrustManager) trustManagers.getTrustManagers()[0], node, isolation),
          new TransportSecurity.Peers() {
            @Override
            public String memberId(X509Certificate certificate) {
              return NameBlind.name(certificate);
            }

            @Override
            public boolean isAuthorized(String member) {
              return isolation.isHeard(member);
            }
          });
    } catch (GeneralSecurityException | OperatorCreationException | java.io.IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyPair keys() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }

  private static X509Certificate sign(
      String issuer, KeyPair by, String subject, KeyPair keys, boolean isCa)
      throws GeneralSecurityException, OperatorCreationException, java.io.IOException {
    var now = Instant.now();
    var builder =
        new JcaX509v3CertificateBuilder(
            new X500Name(issuer),
            new BigInteger(64, new SecureRandom()),
            Date.from(now.minus(Duration.ofHours(1))),
            Date.from(now.plus(Duration.ofDays(1))),
            new X500Name(subject),
            keys.getPublic());
    builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa));
    return new JcaX509CertificateConverter()
        .getCertificate(
            builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(by.getPrivate())));
  }
}
