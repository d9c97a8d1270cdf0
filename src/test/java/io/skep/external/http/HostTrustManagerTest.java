package io.skep.external.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.testbed.PrivateCa;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostTrustManagerTest {
  @TempDir Path folder;

  @Test
  void aCaThatIsAddedToTheHostCountsWithoutARestart() throws IOException {
    Path file = folder.resolve("ca.crt");
    HostTrustManager trust = new HostTrustManager(Map.of("SSL_CERT_FILE", file.toString()), false);
    try (PrivateCa company = new PrivateCa("127.0.0.1", false);
        PrivateCa misnamed = new PrivateCa("other.example", false)) {
      assertThatThrownBy(() -> call(trust, company)).hasMessageContaining(file.toString());
      Files.writeString(file, "no certificate");
      assertThatThrownBy(() -> call(trust, company)).hasMessageContaining("has no certificate");

      Files.writeString(file, misnamed.certificate());
      assertThatThrownBy(() -> call(trust, company))
          .hasMessageContaining("which is not trusted (expected: that CA in " + file);
      assertThatThrownBy(() -> call(trust, misnamed)).hasMessageContaining("127.0.0.1");

      String broken =
          "# F\u0151tan\n-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";
      Files.writeString(
          file,
          ("\ufeff" + broken + company.certificate()).replace("\n", "\r\n"),
          StandardCharsets.UTF_16LE);
      assertThat(call(trust, company)).isEqualTo(204);

      HostTrustManager ofJava =
          new HostTrustManager(Map.of("SSL_CERT_FILE", file.toString()), true);
      assertThatThrownBy(() -> call(ofJava, company)).isInstanceOf(IOException.class);
    }
  }

  private static int call(HostTrustManager trust, PrivateCa server) throws IOException {
    return WebCalls.sendOnce(
            WebCalls.builder().sslContext(trust.context()),
            HttpRequest.newBuilder(server.url()).build(),
            Duration.ofMinutes(1))
        .statusCode();
  }
}
