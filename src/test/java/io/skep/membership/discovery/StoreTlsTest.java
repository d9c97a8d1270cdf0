package io.skep.membership.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.external.http.WebCalls;
import io.skep.testbed.PrivateCa;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoreTlsTest {
  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();

  @ParameterizedTest
  @CsvSource({
    "ETCD, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY",
    "CONSUL, CONSUL_CACERT, CONSUL_CLIENT_CERT, CONSUL_CLIENT_KEY"
  })
  void aStoreMayAskForAClientCertificate(StoreTls tls, String ca, String certificate, String key)
      throws IOException {
    try (PrivateCa store = new PrivateCa("127.0.0.1", true)) {
      set(ca, store.certificate());
      assertThatThrownBy(() -> call(tls, store)).isInstanceOf(IOException.class);
      PrivateCa.Issued client = store.issue(Set.of());
      set(certificate, client.certificate());
      assertThatThrownBy(() -> call(tls, store)).hasMessageContaining("both or neither");
      set(key, "no key");
      assertThatThrownBy(() -> call(tls, store)).hasMessageContaining(key);
      set(key, client.key());
      assertThat(call(tls, store)).isEqualTo(204);
    }
  }

  private void set(String variable, String pem) throws IOException {
    environment.put(variable, Files.writeString(folder.resolve(variable), pem).toString());
  }

  private int call(StoreTls tls, PrivateCa store) throws IOException {
    return WebCalls.sendOnce(
            tls.configure(WebCalls.builder(), environment),
            HttpRequest.newBuilder(store.url()).build(),
            Duration.ofMinutes(1))
        .statusCode();
  }
}
