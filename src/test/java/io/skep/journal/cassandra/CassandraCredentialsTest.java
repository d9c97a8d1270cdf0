package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.auth.AuthenticationException;
import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.internal.core.metadata.DefaultEndPoint;
import io.skep.ca.RootCa;
import io.skep.testbed.SavedAs;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Where user name and password come from, and that they appear in no output. */
final class CassandraCredentialsTest {
  private static final EndPoint CASSANDRA = new DefaultEndPoint(new InetSocketAddress(9042));
  @TempDir Path dir;

  @Test
  void aFileIsReadAnewForEachConnection() throws IOException {
    var file = Files.writeString(dir.resolve("c"), "username = u\npassword = first\n");
    var cassandraCredentials = new CassandraCredentials(Optional.of(file), Map.of());
    assertThat(cassandraCredentials.getCredentials(CASSANDRA, "any").getPassword())
        .containsExactly('f', 'i', 'r', 's', 't');
    Files.writeString(file, "username = u\npassword = 2\n");
    assertThat(cassandraCredentials.getCredentials(CASSANDRA, "any").getPassword())
        .containsExactly('2');
    assertThat(cassandraCredentials.getCredentials(CASSANDRA, "any").getUsername())
        .containsExactly('u');
  }

  @ParameterizedTest
  @EnumSource
  void filesAreReadHoweverTheyWereSaved(SavedAs way) throws IOException {
    var file = way.write(dir.resolve("c"), "username = u \npassword = ü\\ \n\n");
    var read = new CassandraCredentials(Optional.of(file), Map.of()).getCredentials(CASSANDRA, "");
    assertThat(read.getUsername()).containsExactly('u');
    assertThat(read.getPassword()).containsExactly('ü', ' ');

    var ca = RootCa.create(Instant.now(), new SecureRandom());
    var certificate = way.write(dir.resolve("cert"), ca.certificate() + "\n\n");
    var key = way.write(dir.resolve("key"), "Bag Attributes: none\n" + ca.key() + "\n\n");
    var client = Optional.of(new TlsFiles.Client(certificate, key));
    assertThat(new TlsFiles(Optional.of(certificate), client, true).context().getProtocol())
        .isEqualTo("TLS");
  }

  /** Both releases read it so. */
  @ParameterizedTest
  @EnumSource
  void blanksAtTheEndOfAPasswordBelongToIt(SavedAs way) throws IOException {
    var file = way.write(dir.resolve("c"), "password = p \t\nusername = u\n");
    var read = new CassandraCredentials(Optional.of(file), Map.of()).getCredentials(CASSANDRA, "");
    assertThat(read.getPassword()).containsExactly('p', ' ', '\t');
  }

  @Test
  void withoutAFileTheEnvironmentIsAsked() {
    var environment =
        Map.of(
            CassandraCredentials.USERNAME_VARIABLE,
            "u",
            CassandraCredentials.PASSWORD_VARIABLE,
            "p");
    assertThat(CassandraCredentials.isConfigured(Optional.empty(), environment)).isTrue();
    assertThat(CassandraCredentials.isConfigured(Optional.empty(), Map.of())).isFalse();
    assertThat(
            new CassandraCredentials(Optional.empty(), environment)
                .getCredentials(CASSANDRA, "any")
                .getPassword())
        .containsExactly('p');
  }

  @Test
  void whatIsMissingIsNamedAndNoSecretIs() throws IOException {
    var file = Files.writeString(dir.resolve("c"), "pasword = secret\nusername = u\n");
    assertThatThrownBy(
            () ->
                new CassandraCredentials(Optional.of(file), Map.of())
                    .getCredentials(CASSANDRA, "any"))
        .isInstanceOf(AuthenticationException.class)
        .hasMessageContaining(file.toString())
        .hasMessageNotContaining("secret");
    var nowhere = Optional.of(dir.resolve("nowhere"));
    assertThatThrownBy(
            () -> new CassandraCredentials(nowhere, Map.of()).getCredentials(CASSANDRA, "any"))
        .isInstanceOf(AuthenticationException.class)
        .hasMessageContaining("nowhere");
  }

  @Test
  void aKeyThatIsNoneIsNamedAndNotQuoted() throws IOException {
    var key = Files.writeString(dir.resolve("key"), "%%secret%%");
    var certificate = Files.writeString(dir.resolve("cert"), "no certificate");
    var tls =
        new TlsFiles(Optional.empty(), Optional.of(new TlsFiles.Client(certificate, key)), true);
    assertThatThrownBy(tls::context)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("key")
        .hasMessageNotContaining("secret");
  }
}
