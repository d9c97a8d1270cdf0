package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.api.core.ssl.SslEngineFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * TLS to Cassandra's nodes. A node's certificate must contain the name by which a contact point
 * refers to it, or else its address. The driver would ask for the name that reverse DNS gives,
 * which the operator has not chosen.
 */
final class NodeTls implements SslEngineFactory {
  private final SSLContext context;
  private final boolean checkHost;
  private final List<String> contactPoints;

  /**
   * @throws IOException if the files cannot be read
   */
  NodeTls(TlsFiles files, List<String> contactPoints) throws IOException {
    this.context = files.context();
    this.checkHost = files.checkHost();
    this.contactPoints = contactPoints;
  }

  @Override
  public SSLEngine newSslEngine(EndPoint endPoint) {
    var node = (InetSocketAddress) endPoint.resolve();
    var engine = context.createSSLEngine(host(node), node.getPort());
    engine.setUseClientMode(true);
    engine.setSSLParameters(checked(engine.getSSLParameters()));
    return engine;
  }

  /** Makes a handshake over a connection to this node, as the driver would, and closes it. */
  void shakeHands(Socket connected, InetSocketAddress node) throws IOException {
    var factory = context.getSocketFactory();
    try (var tls = (SSLSocket) factory.createSocket(connected, host(node), node.getPort(), true)) {
      tls.setSSLParameters(checked(tls.getSSLParameters()));
      tls.startHandshake();
    }
  }

  /** The name or address that the certificate of a node must contain. */
  static String host(
      InetSocketAddress node,
      List<String> contactPoints,
      Function<String, List<InetAddress>> addressesOf) {
    if (node.isUnresolved()) {
      return node.getHostString();
    }
    return contactPoints.stream()
        .map(point -> point.substring(0, Math.max(0, point.lastIndexOf(':'))))
        .filter(host -> !host.isEmpty() && addressesOf.apply(host).contains(node.getAddress()))
        .findFirst()
        .orElse(node.getAddress().getHostAddress());
  }

  @Override
  public void close() {}

  private String host(InetSocketAddress node) {
    return host(node, contactPoints, NodeTls::lookUp);
  }

  private SSLParameters checked(SSLParameters parameters) {
    if (checkHost) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }

  private static List<InetAddress> lookUp(String host) {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      return List.of(); // it names no node then
    }
  }
}
