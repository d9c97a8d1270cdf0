package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.api.core.ssl.SslEngineFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * TLS for connections to Cassandra nodes. A node's certificate must contain the name by which a
 * contact point refers to it, or else its address. With a configured CA file, the reverse DNS name
 * is accepted instead of the address, as in Skep 0.2.0. That is unsafe with public CAs, because an
 * attacker who forges DNS could point to a name for which they have a certificate.
 */
final class NodeTls implements SslEngineFactory {
  private final SSLContext context;
  private final boolean checkHost;
  private final boolean hasConfiguredCa;
  private final List<String> contactPoints;

  NodeTls(TlsFiles files, List<String> contactPoints) throws IOException {
    this.context = files.context();
    this.checkHost = files.checkHost();
    this.hasConfiguredCa = files.caFile().isPresent();
    this.contactPoints = contactPoints;
  }

  @Override
  public SSLEngine newSslEngine(EndPoint endPoint) {
    var node = (InetSocketAddress) endPoint.resolve();
    var engine = context.createSSLEngine(expectedHost(node), node.getPort());
    engine.setUseClientMode(true);
    engine.setSSLParameters(withHostVerification(engine.getSSLParameters(), node));
    return engine;
  }

  /** Performs a TLS handshake on a connected socket, as the driver would, and closes the socket. */
  void handshake(Socket connected, InetSocketAddress node) throws IOException {
    var factory = context.getSocketFactory();
    try (var tls =
        (SSLSocket) factory.createSocket(connected, expectedHost(node), node.getPort(), true)) {
      tls.setSSLParameters(withHostVerification(tls.getSSLParameters(), node));
      tls.startHandshake();
    }
  }

  /** The name or address that the certificate of a node must contain. */
  static String expectedHost(
      InetSocketAddress node,
      List<String> contactPoints,
      Function<String, List<InetAddress>> resolver) {
    if (node.isUnresolved()) {
      return node.getHostString();
    }
    return contactPoints.stream()
        .map(point -> point.substring(0, Math.max(0, point.lastIndexOf(':'))))
        .filter(host -> !host.isEmpty() && resolver.apply(host).contains(node.getAddress()))
        .findFirst()
        .orElse(node.getAddress().getHostAddress());
  }

  @Override
  public void close() {}

  private String expectedHost(InetSocketAddress node) {
    return expectedHost(node, contactPoints, NodeTls::lookUp);
  }

  private SSLParameters withHostVerification(SSLParameters parameters, InetSocketAddress node) {
    if (checkHost) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      InetAddress address = node.getAddress();
      if (hasConfiguredCa
          && address != null
          && expectedHost(node).equals(address.getHostAddress())) {
        // The JDK accepts a certificate that matches either the SNI name or the peer host.
        parameters.setServerNames(reverseName(address));
      }
    }
    return parameters;
  }

  /** Returns the address's forward-confirmed reverse DNS name; none if DNS takes over a second. */
  private static List<SNIServerName> reverseName(InetAddress address) {
    return CompletableFuture.supplyAsync(address::getCanonicalHostName, Thread::startVirtualThread)
        .thenApply(
            name ->
                name.equals(address.getHostAddress())
                    ? List.<SNIServerName>of()
                    : List.<SNIServerName>of(new SNIHostName(name)))
        .orTimeout(1, TimeUnit.SECONDS)
        .exceptionally(_ -> List.of())
        .join();
  }

  private static List<InetAddress> lookUp(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of(); // an unresolvable name matches no node
    }
  }
}
