package io.skep.ca;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager that accepts an expired client certificate if a trusted root signed it. The
 * server must check the dates itself, and can then report the expiry, whereas a failed handshake
 * only says "unknown certificate".
 */
record ExpiryTolerantTrustManager(X509TrustManager strict) implements X509TrustManager {
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    try {
      strict.checkClientTrusted(chain, type);
    } catch (CertificateException refused) {
      if (!chain[0].getNotAfter().toInstant().isBefore(Instant.now())
          || Stream.of(strict.getAcceptedIssuers())
              .noneMatch(root -> CertificateCheck.isSignedBy(chain[0], root))) {
        throw refused;
      }
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    strict.checkServerTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return strict.getAcceptedIssuers();
  }
}
