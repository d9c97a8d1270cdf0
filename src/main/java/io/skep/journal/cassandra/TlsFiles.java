package io.skep.journal.cassandra;

import com.typesafe.config.Config;
import io.skep.external.files.TextFile;
import io.skep.external.http.HostTrustManager;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The PEM files for TLS connections to Cassandra. Without {@code caFile}, the host's CAs are
 * trusted. {@code client} is this manager's certificate and key, if Cassandra requires client
 * authentication. With {@code checkHost}, the host name must match Cassandra's certificate.
 */
public record TlsFiles(Optional<Path> caFile, Optional<Client> client, boolean checkHost) {
  private static final char[] NO_PASSWORD = new char[0];

  /** A certificate followed by the rest of its chain, and its unencrypted PKCS #8 key. */
  public record Client(Path certificate, Path key) {}

  /** Reads the settings from {@code skep.cassandra.tls}; empty if TLS is off. */
  static Optional<TlsFiles> of(Config tls) {
    if (!tls.getBoolean("enabled")) {
      return Optional.empty();
    }
    var certificate = tls.getString("certificate-file");
    var key = tls.getString("key-file");
    if (certificate.isBlank() != key.isBlank()) {
      throw new IllegalArgumentException(
          "tls: certificate-file and key-file (expected: both or neither)");
    }
    var trust = tls.getString("ca-file");
    return Optional.of(
        new TlsFiles(
            trust.isBlank() ? Optional.empty() : Optional.of(Path.of(trust)),
            key.isBlank()
                ? Optional.empty()
                : Optional.of(new Client(Path.of(certificate), Path.of(key))),
            tls.getBoolean("check-host")));
  }

  /** Throws {@link IOException}, with the file's name, if a file is missing or invalid. */
  SSLContext context() throws IOException {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(
          client.isPresent() ? keyManagers(client.get()).getKeyManagers() : null,
          caFile.isPresent()
              ? trustManagers(caFile.get()).getTrustManagers()
              : new TrustManager[] {HostTrustManager.shared()},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS to Cassandra cannot be set up: " + e.getMessage(), e);
    }
  }

  private static TrustManagerFactory trustManagers(Path file)
      throws IOException, GeneralSecurityException {
    var store = emptyKeyStore();
    int number = 0;
    for (var certificate : certificates(file)) {
      store.setCertificateEntry("ca-" + number++, certificate);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory;
  }

  private static KeyManagerFactory keyManagers(Client client)
      throws IOException, GeneralSecurityException {
    var store = emptyKeyStore();
    store.setKeyEntry(
        "client",
        key(client.key()),
        NO_PASSWORD,
        certificates(client.certificate()).toArray(Certificate[]::new));
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return factory;
  }

  private static KeyStore emptyKeyStore() throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static List<Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    var text = TextFile.readAscii(file);
    var bytes = // Without a PEM header, the file may be DER.
        text.contains("-----BEGIN")
            ? text.strip().getBytes(StandardCharsets.US_ASCII)
            : Files.readAllBytes(file);
    var parsed =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(bytes));
    if (parsed.isEmpty()) {
      throw new IOException(file + ": no certificate (expected: PEM)");
    }
    return List.copyOf(parsed);
  }

  private static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
    var body =
        TextFile.readAscii(file)
            .replaceAll("(?s)\\A.*?-----BEGIN PRIVATE KEY-----|-----END PRIVATE KEY-----.*", "")
            .replaceAll("\\s", "");
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(body);
    } catch (IllegalArgumentException e) {
      // The cause is left out, since its message would contain the key.
      throw new IOException(file + ": no private key (expected: PKCS #8 in PEM, not encrypted)");
    }
    for (var algorithm : List.of("EC", "RSA", "Ed25519")) {
      var parsed = key(algorithm, bytes);
      if (parsed.isPresent()) {
        return parsed.get();
      }
    }
    throw new IOException(file + ": unsupported private key (expected: EC, RSA, Ed25519)");
  }

  private static Optional<PrivateKey> key(String algorithm, byte[] bytes)
      throws NoSuchAlgorithmException {
    try {
      return Optional.of(
          KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(bytes)));
    } catch (InvalidKeySpecException wrongAlgorithm) {
      return Optional.empty();
    }
  }
}
