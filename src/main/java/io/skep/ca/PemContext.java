package io.skep.ca;

import io.skep.external.http.HostTrustManager;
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
   * Creates a TLS context, or throws {@link PkiException} if a PEM text is invalid. Empty {@code
   * roots} mean the JDK's default roots; an empty {@code chain} means that this side has no
   * certificate.
   */
  public static SSLContext of(String roots, String chain, String key) {
    return of(chain, key, () -> trustManagers(roots, false));
  }

  /** Like {@link #of}, but accepts expired client certificates; the server must check dates. */
  public static SSLContext forServer(String roots, String chain, String key) {
    return of(chain, key, () -> trustManagers(roots, true));
  }

  /** Creates a context for a client whose user has turned off server verification. */
  public static SSLContext trustingAll(String chain, String key) {
    return of(chain, key, () -> new TrustManager[] {new TrustAllServers()});
  }

  private interface TrustManagerSupplier {
    TrustManager[] get() throws GeneralSecurityException, IOException;
  }

  private static SSLContext of(String chain, String key, TrustManagerSupplier trust) {
    try {
      KeyStore keyStore = HostTrustManager.trustStore(List.of());
      if (!chain.isEmpty()) {
        keyStore.setKeyEntry(
            "own",
            Pem.privateKey(key),
            new char[0],
            Pem.certificates(chain).toArray(X509Certificate[]::new));
      }
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(keyStore, new char[0]);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.get(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new PkiException("TLS: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trustManagers(String roots, boolean allowExpired)
      throws GeneralSecurityException, IOException {
    if (roots.isEmpty()) {
      return new TrustManager[] {HostTrustManager.shared()};
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(HostTrustManager.trustStore(Pem.certificates(roots)));
    return Stream.of(trust.getTrustManagers())
        .map(
            each ->
                allowExpired && each instanceof X509TrustManager strict
                    ? new ExpiryTolerantTrustManager(strict)
                    : each)
        .toArray(TrustManager[]::new);
  }
}
