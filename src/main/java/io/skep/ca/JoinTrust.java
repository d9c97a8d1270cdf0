package io.skep.ca;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;

/** TLS contexts for a machine that is about to join a swarm, and has no certificate yet. */
public final class JoinTrust {
  private JoinTrust() {}

  /**
   * Accepts any server. Only for fetching the root certificate, which must then be checked against
   * the digest in the join token before anything secret is sent.
   */
  public static SSLContext unverified() {
    return Credentials.context(null, new TrustAnyServer());
  }

  /** Accepts managers whose certificate leads to one of these roots (PEM). */
  public static SSLContext managersSignedBy(String roots) {
    return Credentials.context(null, new TrustManagersOnly(Pem.certificates(roots)));
  }

  /**
   * Checks that a certificate chain leads to one of these roots and is valid now. If not, often
   * because the machines' clocks differ, throws {@link PkiException} with Go's x509 message.
   */
  public static void requireValid(String chain, String roots) {
    X509Certificate[] certificates = Pem.certificates(chain).toArray(X509Certificate[]::new);
    try {
      CredentialState.trustManagerFor(Pem.certificates(roots))
          .checkServerTrusted(certificates, "UNKNOWN"); // the JDK's authType for TLS 1.3
    } catch (CertificateException e) {
      CertificateException translated = X509Errors.of(e, certificates);
      throw new PkiException(String.valueOf(translated.getMessage()), translated);
    }
  }

  private static final class TrustManagersOnly implements X509TrustManager {
    private final X509TrustManager roots;

    TrustManagersOnly(List<X509Certificate> roots) {
      this.roots = CredentialState.trustManagerFor(roots);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("a joining machine accepts no TLS connections");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      try {
        roots.checkServerTrusted(chain, authType);
      } catch (CertificateException e) {
        throw X509Errors.of(e, chain);
      }
      if (Identity.of(chain[0]).filter(Identity::isManager).isEmpty()) {
        throw new CertificateException(
            chain[0].getSubjectX500Principal() + " (expected: a manager's certificate)");
      }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return roots.getAcceptedIssuers();
    }
  }

  private static final class TrustAnyServer implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("a joining machine accepts no TLS connections");
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
