package io.skep.ca;

import io.skep.protocol.web.HostTrust;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** TLS contexts from PEM texts, for the servers and clients of the API. */
public final class PemContext {
  private PemContext() {}

  /**
   * Creates a context.
   *
   * @param roots whom to trust; empty for those that the JDK trusts
   * @param chain the own certificates; empty for none
   * @throws PkiException if a text cannot be used
   */
  public static SSLContext of(String roots, String chain, String key) {
    return of(chain, key, () -> managers(roots, false));
  }

  /** The same for a server that checks itself whether the certificate of a client has expired. */
  public static SSLContext forServer(String roots, String chain, String key) {
    return of(chain, key, () -> managers(roots, true));
  }

  /** The same for a client whose user has turned the verification of the server off. */
  public static SSLContext trustingAll(String chain, String key) {
    return of(chain, key, () -> new TrustManager[] {new AnyCertificate()});
  }

  private interface Trust {
    TrustManager[] managers() throws GeneralSecurityException, IOException;
  }

  private static SSLContext of(String chain, String key, Trust trust) {
    try {
      KeyStore own = HostTrust.store(List.of());
      if (!chain.isEmpty()) {
        own.setKeyEntry(
            "own",
            Pem.privateKey(key),
            new char[0],
            Pem.certificates(chain).toArray(X509Certificate[]::new));
      }
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.managers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new PkiException("TLS: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] managers(String roots, boolean tolerant)
      throws GeneralSecurityException, IOException {
    if (roots.isEmpty()) {
      return new TrustManager[] {HostTrust.shared()};
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(HostTrust.store(Pem.certificates(roots)));
    return Stream.of(trust.getTrustManagers())
        .map(
            each ->
                tolerant && each instanceof X509TrustManager strict
                    ? new ExpiryTolerance(strict)
                    : each)
        .toArray(TrustManager[]::new);
  }
}
