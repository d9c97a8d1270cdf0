package io.skep.membership.discovery;

import io.skep.ca.PemContext;
import io.skep.ca.PkiException;
import io.skep.external.files.TextFile;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.Map;

/** The environment variables in which the etcd and Consul CLIs expect their TLS file paths. */
enum StoreTls {
  ETCD("ETCDCTL_CACERT", "ETCDCTL_CERT", "ETCDCTL_KEY"),
  CONSUL("CONSUL_CACERT", "CONSUL_CLIENT_CERT", "CONSUL_CLIENT_KEY");

  private final String caVariable;
  private final String certVariable;
  private final String keyVariable;

  StoreTls(String caVariable, String certVariable, String keyVariable) {
    this.caVariable = caVariable;
    this.certVariable = certVariable;
    this.keyVariable = keyVariable;
  }

  /** Configures TLS on the client from the PEM files, if any variable is set. */
  HttpClient.Builder configure(HttpClient.Builder client, Map<String, String> environment)
      throws IOException {
    String roots = readFile(environment, caVariable);
    String chain = readFile(environment, certVariable);
    String privateKey = readFile(environment, keyVariable);
    if (chain.isEmpty() != privateKey.isEmpty()) {
      throw new IOException(certVariable + " and " + keyVariable + " (expected: both or neither)");
    }
    try {
      return roots.isEmpty() && chain.isEmpty()
          ? client
          : client.sslContext(PemContext.of(roots, chain, privateKey));
    } catch (PkiException e) {
      throw new IOException(
          caVariable + ", " + certVariable + " or " + keyVariable + ": " + e.getMessage(), e);
    }
  }

  private static String readFile(Map<String, String> environment, String variable)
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
