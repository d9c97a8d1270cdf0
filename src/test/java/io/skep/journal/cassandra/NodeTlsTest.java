package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.internal.core.metadata.DefaultEndPoint;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which certificates are accepted from a node that no contact point names. */
@Tag("integration")
final class NodeTlsTest {
  private static final InetAddress NODE = InetAddress.ofLiteral("127.0.0.1");
  private static final String PASSWORD = "not-a-secret";

  @TempDir Path folder;

  @Test
  void withACaFileItMayHaveTheAddressOrTheReverseNameButNoOther() throws Exception {
    shakeHands("IP:127.0.0.1");
    shakeHands("DNS:" + NODE.getCanonicalHostName());
    assertThatThrownBy(() -> shakeHands("DNS:other.example"))
        .isInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void withTheHostsAuthoritiesTheReverseNameDoesNotCount() throws IOException {
    try (var tls = new NodeTls(new TlsFiles(Optional.empty(), Optional.empty(), true), List.of())) {
      var engine = tls.newSslEngine(new DefaultEndPoint(new InetSocketAddress(NODE, 9042)));
      assertThat(engine.getPeerHost()).isEqualTo("127.0.0.1");
      assertThat(engine.getSSLParameters().getServerNames()).isNullOrEmpty();
    }
  }

  private void shakeHands(String name) throws IOException, GeneralSecurityException {
    Path trust = folder.resolve("ca.pem");
    var files = new TlsFiles(Optional.of(trust), Optional.empty(), true);
    try (var server =
            certified(name, trust).getServerSocketFactory().createServerSocket(0, 1, NODE);
        var tls = new NodeTls(files, List.of());
        var socket = new Socket(NODE, server.getLocalPort())) {
      Callable<Integer> serve =
          () -> {
            try (Socket accepted = server.accept()) {
              return accepted.getInputStream().read();
            }
          };
      Thread.startVirtualThread(new FutureTask<>(serve));
      tls.handshake(socket, new InetSocketAddress(NODE, server.getLocalPort()));
    }
  }

  /** Returns a server's context with a self-signed certificate, which it also saves. */
  private SSLContext certified(String name, Path pem) throws IOException, GeneralSecurityException {
    Path file = folder.resolve(name + ".p12");
    List<String> keytool = new ArrayList<>();
    keytool.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    keytool.addAll(List.of("-genkeypair -keyalg EC -alias node -dname CN=node".split(" ")));
    keytool.addAll(List.of("-ext", "SAN=" + name, "-keystore", "" + file, "-storepass", PASSWORD));
    Ran.of(keytool).orThrow();
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    String encoded =
        Base64.getMimeEncoder().encodeToString(store.getCertificate("node").getEncoded());
    Files.writeString(
        pem, "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }
}
