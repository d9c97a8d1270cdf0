package io.skep.testbed;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.PemContext;
import io.skep.ca.RootCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import javax.net.ssl.SSLParameters;

/** A company's own CA, and a server on loopback that it vouches for and that answers 204. */
public final class PrivateCa implements AutoCloseable {
  /** A certificate and its key, in PEM. */
  public record Issued(String certificate, String key) {}

  private final RootCa root = RootCa.create(Instant.now(), new SecureRandom());
  private final HttpsServer server;

  public PrivateCa(String host, boolean needsClientCertificate) throws IOException {
    Issued own = issue(Set.of(host));
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(PemContext.of(root.certificate(), own.certificate(), own.key())) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters tls = getSSLContext().getDefaultSSLParameters();
            tls.setNeedClientAuth(needsClientCertificate);
            parameters.setSSLParameters(tls);
          }
        });
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(204, -1);
          }
        });
    server.start();
  }

  /** Without hosts, the certificate is that of a client. */
  public Issued issue(Set<String> hosts) {
    CertificateRequest request = CertificateRequest.create(new SecureRandom());
    Instant now = Instant.now();
    return new Issued(
        CertificateAuthority.of(root.certificate(), root.key())
            .signForApi(request.request(), "holder", hosts, now, now.plus(Duration.ofDays(1))),
        request.key());
  }

  public String certificate() {
    return root.certificate();
  }

  public URI url() {
    return URI.create("https://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
