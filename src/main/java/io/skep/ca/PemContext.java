package io.skep.ca;

import io.skep.protocol.web.HostTrust;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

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
    try {
      KeyStore own = empty();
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
      context.init(
          keys.getKeyManagers(),
          roots.isEmpty() ? new TrustManager[] {HostTrust.shared()} : managers(roots),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new PkiException("TLS: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] managers(String roots)
      throws GeneralSecurityException, IOException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusting(roots));
    return trust.getTrustManagers();
  }

  private static KeyStore trusting(String roots) throws GeneralSecurityException, IOException {
    KeyStore store = empty();
    for (X509Certificate root : Pem.certificates(roots)) {
      store.setCertificateEntry("root" + store.size(), root);
    }
    return store;
  }

  private static KeyStore empty() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }
}
