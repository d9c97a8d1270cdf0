package io.skep.external.http;

import io.skep.external.files.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The host's CA bundle: a PEM file with the certificates of the CAs that the host trusts. */
public record HostAuthorities(Path file) {
  /** Where Debian, Red Hat, SUSE and Alpine keep the file. */
  private static final List<String> DEFAULT_PATHS =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[\\w\\s+/=]+-----END CERTIFICATE-----");

  /** Returns the file in {@code SSL_CERT_FILE}, as OpenSSL and Go do, or else a default file. */
  public static Optional<HostAuthorities> find(Map<String, String> environment) {
    String configured = environment.getOrDefault("SSL_CERT_FILE", "");
    return (configured.isBlank()
            ? DEFAULT_PATHS.stream().map(Path::of).filter(Files::isReadable)
            : Stream.of(Path.of(configured)))
        .findFirst()
        .map(HostAuthorities::new);
  }

  /** Reads the certificates, skipping those that Java cannot parse. Throws if there is none. */
  public List<X509Certificate> read() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    Matcher matcher = CERTIFICATE.matcher(TextFile.readAscii(file));
    while (matcher.find()) {
      parse(matcher.group()).ifPresent(certificates::add);
    }
    if (certificates.isEmpty()) {
      throw new IOException(file + " has no certificate (expected: those of CAs, in PEM format)");
    }
    return certificates;
  }

  private static Optional<X509Certificate> parse(String pem) {
    try {
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(
                      new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII))));
    } catch (CertificateException unreadable) {
      return Optional.empty();
    }
  }
}
