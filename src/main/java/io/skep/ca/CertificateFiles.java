package io.skep.ca;

import io.skep.external.files.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the node's certificate and its trusted roots to files with the names that Docker uses,
 * because operators' scripts read them, for example to see when the certificate expires. They hold
 * no keys, so they are never encrypted. Skep itself reads only the {@link KeyStoreFile}.
 */
public final class CertificateFiles {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

  /** PEM: the node's own certificate, followed by the rest of its chain. */
  public static final String NODE_CERT_FILE = "swarm-node.crt";

  /** PEM: the trusted roots; more than one during a root rotation. */
  public static final String ROOT_CA_FILE = "swarm-root-ca.crt";

  private CertificateFiles() {}

  /** Writes the files into this directory, now and whenever the credentials are replaced. */
  public static void keepUpdated(Path folder, Credentials credentials) {
    write(folder, credentials.nodeCertificate());
    credentials.onReplace(() -> write(folder, credentials.nodeCertificate()));
  }

  private static void write(Path folder, NodeCertificate nodeCertificate) {
    try {
      Files.createDirectories(folder);
      replace(folder.resolve(NODE_CERT_FILE), nodeCertificate.chain());
      replace(folder.resolve(ROOT_CA_FILE), nodeCertificate.trust());
    } catch (IOException e) {
      LOG.warn("could not update the certificate in {}: {}", folder, e.toString());
    }
  }

  private static void replace(Path file, String pem) throws IOException {
    AtomicFile.replace(file, pem.getBytes(StandardCharsets.UTF_8), AtomicFile.PUBLIC);
  }
}
