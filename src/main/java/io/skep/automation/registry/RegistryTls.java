package io.skep.automation.registry;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skep.ca.Pem;
import io.skep.ca.PkiException;
import io.skep.ca.TrustAllServers;
import io.skep.external.http.HostAuthorities;
import io.skep.external.http.HostTrustManager;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Builds TLS contexts with the CAs and client certificates that Docker Engine uses for a registry.
 * Like the engine, it reads them for each request, from the registry's subdirectory: CAs in {@code
 * *.crt}, and client certificates in {@code NAME.cert} and {@code NAME.key}.
 */
record RegistryTls(Path directory) {
  /** Returns the context for a registry; for an insecure one it accepts any certificate. */
  SSLContext context(URI registry, boolean insecure) throws IOException {
    Path certsDir = directory.resolve(registry.getRawAuthority());
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys(certsDir).getKeyManagers(),
          insecure
              ? new TrustManager[] {new TrustAllServers()}
              : trustManagers(authorities(certsDir)),
          null);
      return context;
    } catch (GeneralSecurityException | PkiException e) {
      throw new IOException(
          "the certificates in " + certsDir + " are unusable: " + e.getMessage(), e);
    }
  }

  private static KeyManagerFactory keys(Path certsDir)
      throws IOException, GeneralSecurityException {
    KeyStore store = HostTrustManager.trustStore(List.of());
    for (Path chain : files(certsDir, ".cert")) {
      Path key = Path.of(chain.toString().replaceFirst("cert$", "key"));
      store.setKeyEntry(
          "client" + store.size(),
          Pem.privateKey(Files.readString(key, ISO_8859_1)),
          new char[0],
          Pem.certificates(Files.readString(chain, ISO_8859_1)).toArray(X509Certificate[]::new));
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, new char[0]);
    return keys;
  }

  private static List<Certificate> authorities(Path certsDir)
      throws IOException, GeneralSecurityException {
    List<Certificate> authorities = new ArrayList<>(systemAuthorities());
    for (Path file : files(certsDir, ".crt")) {
      authorities.addAll(Pem.certificates(Files.readString(file, ISO_8859_1)));
    }
    return authorities;
  }

  /** Returns the host's CA certificates, or the JDK's if the host has none. */
  private static List<? extends Certificate> systemAuthorities()
      throws IOException, GeneralSecurityException {
    HostAuthorities host = HostAuthorities.find(System.getenv()).orElse(null);
    if (host != null) {
      return host.read();
    }
    TrustManagerFactory jdkDefault =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    jdkDefault.init((KeyStore) null);
    return List.of(((X509TrustManager) jdkDefault.getTrustManagers()[0]).getAcceptedIssuers());
  }

  private static TrustManager[] trustManagers(List<Certificate> authorities)
      throws IOException, GeneralSecurityException {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(HostTrustManager.trustStore(authorities));
    return trust.getTrustManagers();
  }

  private static List<Path> files(Path dir, String suffix) throws IOException {
    if (!Files.isDirectory(dir)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(dir)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }
}
