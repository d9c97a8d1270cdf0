package io.skep.ca;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/**
 * Reads and writes certificates, keys and certificate requests as PEM. Reading throws {@link
 * PkiException} if the text has no such object, or it is malformed or encrypted.
 */
public final class Pem {
  private Pem() {}

  public static List<X509Certificate> certificates(String text) {
    List<X509Certificate> all = new ArrayList<>();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object o = parser.readObject(); o != null; o = parser.readObject()) {
        if (o instanceof X509CertificateHolder holder) {
          all.add(new JcaX509CertificateConverter().getCertificate(holder));
        }
      }
    } catch (IOException | CertificateException | IllegalArgumentException e) {
      throw new PkiException("not a certificate in PEM: " + e.getMessage(), e);
    }
    if (all.isEmpty()) {
      throw new PkiException("no certificate in the PEM text");
    }
    return all;
  }

  public static X509Certificate firstCertificate(String text) {
    return certificates(text).getFirst();
  }

  /** Reads a private key: PKCS #8, or OpenSSL's format for EC keys. */
  public static PrivateKey privateKey(String text) {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object o = parser.readObject(); o != null; o = parser.readObject()) {
        if (o instanceof PrivateKeyInfo info) {
          return converter().getPrivateKey(info);
        }
        if (o instanceof PEMKeyPair pair) {
          return converter().getKeyPair(pair).getPrivate();
        }
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new PkiException("not a private key in PEM", e);
    }
    throw new PkiException("no private key in the PEM text");
  }

  /** Maps EC keys to the JDK's name "EC", because a lookup of "ECDSA" loads every provider. */
  private static JcaPEMKeyConverter converter() {
    return new JcaPEMKeyConverter().setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC");
  }

  static PKCS10CertificationRequest certificateRequest(String text) {
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      if (parser.readObject() instanceof PKCS10CertificationRequest request) {
        return request;
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new PkiException("not a certificate request in PEM: " + e.getMessage(), e);
    }
    throw new PkiException("no certificate request in the PEM text");
  }

  /** Writes a certificate or a request. */
  static String of(Object object) {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(object);
    } catch (IOException e) {
      throw new PkiException("cannot be encoded as PEM: " + object.getClass().getName(), e);
    }
    return text.toString().replace("\r\n", "\n");
  }

  /** Writes a private key as PKCS #8 with the named curve. */
  static String ofKey(PrivateKey key) {
    try {
      return of(new JcaPKCS8Generator(key, null));
    } catch (IOException e) {
      throw new PkiException("private key cannot be encoded as PEM", e);
    }
  }
}
