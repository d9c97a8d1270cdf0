package io.skep.journal.cassandra;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The certificates and passwords of a {@link CassandraCluster}. Certificates name no hosts. */
final class ClusterSecrets implements AutoCloseable {
  /** The role of the managers, which is no superuser. */
  static final String ROLE = "skep";

  static final String PASSWORD = "not-a-secret";

  private final Path folder;

  ClusterSecrets(List<String> addresses) {
    try {
      folder = Files.createTempDirectory("skep-cassandra-secrets");
      Files.writeString(login(), "username = " + ROLE + "\npassword = " + PASSWORD + "\n");
      Files.setPosixFilePermissions(login(), PosixFilePermissions.fromString("rw-------"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    certify(addresses, addresses);
  }

  /** Gives nodes a new certificate for these addresses, which new sessions trust. */
  void certify(List<String> nodes, List<String> addresses) {
    var store = folder.resolve("new.p12");
    var names = addresses.stream().map(each -> "IP:" + each).collect(Collectors.joining(","));
    var subject = "CN=" + String.join(" ", addresses);
    keytool(store, "-genkeypair", "-keyalg", "EC", "-dname", subject, "-ext", "SAN=" + names);
    var certificate = keytool(store, "-exportcert", "-rfc") + "\n";
    try {
      Files.writeString(trust(), certificate, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      for (var node : nodes) {
        Files.copy(store, store(node), StandardCopyOption.REPLACE_EXISTING);
      }
      Files.delete(store);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path trust() {
    return folder.resolve("ca.pem");
  }

  /** The lines for {@code cassandra.yaml}, as docs/cassandra.md advises them. */
  String ofNode(String address, int replicas) {
    return """
    authenticator: PasswordAuthenticator
    authorizer: CassandraAuthorizer
    default_keyspace_rf: %s
    roles_validity: 1h
    roles_update_interval: 2s
    permissions_validity: 1h
    permissions_update_interval: 2s
    client_encryption_options:
      enabled: true
      optional: false
      keystore: %s
      keystore_password: %s
    """
        .formatted(replicas, store(address), PASSWORD);
  }

  /** The lines for the settings of a manager. */
  List<String> ofManager() {
    return List.of(
        "skep.cassandra.credentials-file = \"" + login() + "\"",
        "skep.cassandra.tls { enabled = on, ca-file = \"" + trust() + "\" }");
  }

  @Override
  public void close() {
    Ran.of(List.of("rm", "-rf", folder.toString())).orThrow();
  }

  private Path login() {
    return folder.resolve("login");
  }

  private Path store(String address) {
    return folder.resolve(address + ".p12");
  }

  private static String keytool(Path store, String... arguments) {
    var command = new ArrayList<String>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of(arguments));
    command.addAll(List.of("-alias", "node", "-J-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", PASSWORD));
    return Ran.of(command).orThrow();
  }
}
