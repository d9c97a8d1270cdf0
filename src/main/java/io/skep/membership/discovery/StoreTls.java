package io.skep.membership.discovery;

import io.skep.ca.PemContext;
import io.skep.ca.PkiException;
import io.skep.files.TextFile;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Map;

/** The environment variables in which the etcd and Consul CLIs expect their TLS file paths. */
enum StoreTls {
  ETCD("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"),
  CONSUL("CONSUL_CACERT", "CONSUL_CLIENT_CERT", "CONSUL_CLIENT_KEY");

  private final String authority;
  private final String certificate;
  private final String key;

  StoreTls(String authority, String certificate, String key) {
    this.authority = authority;
    this.certificate = certificate;
    this.key = key;
  }

  /** Configures TLS on the client from the PEM files, if any variable is set. */
  HttpClient.Builder secured(HttpClient.Builder client, Map<String, String> environment)
      throws IOException {
    String roots = content(environment, authority);
    String chain = content(environment, certificate);
    String secret = content(environment, key);
    if (chain.isEmpty() != secret.isEmpty()) {
      throw new IOException(certificate + " and " + key + " (expected: both or neither)");
    }
    try {
      return roots.isEmpty() && chain.isEmpty()
          ? client
          : client.sslContext(PemContext.of(roots, chain, secret));
    } catch (PkiException e) {
      throw new IOException(
          authority + ", " + certificate + " or " + key + ": " + e.getMessage(), e);
    }
  }

  private static String content(Map<String, String> environment, String variable)
      throws IOException {
    String file = environment.getOrDefault(variable, "");
    if (file.isBlank()) {
      return "";
    }
    String text = TextFile.readAscii(Path.of(file));
    if (text.isBlank()) {
      throw new IOException(variable + ": " + file + " is empty (expected: PEM)");
    }
    return text;
  }
}
