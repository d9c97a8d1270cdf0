package io.skep.external.http;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A trust manager that accepts server certificates signed by the host's CAs or by those of the Java
 * runtime. The host's CA bundle is read at the first handshake and whenever it has changed, so
 * {@code update-ca-certificates} needs no restart. Thread-safe.
 */
public final class HostTrustManager extends X509ExtendedTrustManager {
  private static final class Shared {
    /** If a Java trust store is configured explicitly, the host's CAs are ignored. */
    static final HostTrustManager TRUST =
        new HostTrustManager(
            System.getenv(), System.getProperty("javax.net.ssl.trustStore") != null);
  }

  private interface Check {
    void run(X509ExtendedTrustManager trust) throws CertificateException;
  }

  private record Loaded(String fileVersion, X509ExtendedTrustManager trust) {}

  private final Map<String, String> environment;
  private final boolean ignoreHostCas;
  private volatile @Nullable Loaded loaded;

  HostTrustManager(Map<String, String> environment, boolean ignoreHostCas) {
    this.environment = environment;
    this.ignoreHostCas = ignoreHostCas;
  }

  public static HostTrustManager shared() {
    return Shared.TRUST;
  }

  /** Returns a TLS context for clients that supply no client certificate themselves. */
  public SSLContext context() {
    try {
      // Only the default context presents the client certificate in javax.net.ssl.keyStore.
      if (ignoreHostCas || System.getProperty("javax.net.ssl.keyStore") != null) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {this}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime cannot set up TLS: " + e.getMessage(), e);
    }
  }

  private Optional<HostAuthorities> hostBundle() {
    return ignoreHostCas ? Optional.empty() : HostAuthorities.find(environment);
  }

  private X509ExtendedTrustManager currentTrustManager() throws CertificateException {
    HostAuthorities bundle = hostBundle().orElse(null);
    try {
      String fileVersion =
          bundle == null
              ? ""
              : bundle
                  + " "
                  + Files.getLastModifiedTime(bundle.file())
                  + " "
                  + Files.size(bundle.file());
      Loaded cached = loaded;
      if (cached == null || !cached.fileVersion().equals(fileVersion)) {
        List<X509Certificate> roots =
            new ArrayList<>(List.of(trustManagerFor(null).getAcceptedIssuers()));
        roots.addAll(bundle == null ? List.of() : bundle.read());
        cached = new Loaded(fileVersion, trustManagerFor(trustStore(roots)));
        loaded = cached;
      }
      return cached.trust();
    } catch (IOException | GeneralSecurityException e) {
      throw new CertificateException("the host's CAs cannot be read: " + e.getMessage(), e);
    }
  }

  public static KeyStore trustStore(List<? extends Certificate> roots)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (Certificate root : roots) {
      store.setCertificateEntry("root" + store.size(), root);
    }
    return store;
  }

  private static X509ExtendedTrustManager trustManagerFor(@Nullable KeyStore store)
      throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run(currentTrustManager());
    } catch (CertificateException e) {
      if (e.getCause() instanceof CertPathBuilderException
          || (e.getCause() instanceof CertPathValidatorException path
              && path.getReason() == PKIXReason.NO_TRUST_ANCHOR)) {
        throw new CertificateException(
            "the server's certificate is signed by %s, which is not trusted (expected: that CA in %s)"
                .formatted(
                    chain[chain.length - 1].getIssuerX500Principal(),
                    hostBundle()
                        .map(bundle -> bundle.file().toString())
                        .orElse("Java's trust store")),
            e);
      }
      throw e;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain, trust -> trust.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("the host's CAs vouch only for servers");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
