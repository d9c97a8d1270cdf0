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
 * TLS to Cassandra's nodes. A node's certificate must contain the name by which a contact point
 * refers to it, or else its address. With a CA file, the name that reverse DNS gives may stand in
 * for the address, as in Skep 0.2.0. A public CA would certify the name of anybody who forges DNS.
 */
final class NodeTls implements SslEngineFactory {
  private final SSLContext context;
  private final boolean checkHost;
  private final boolean hasOwnCa;
  private final List<String> contactPoints;

  /**
   * @throws IOException if the files cannot be read
   */
  NodeTls(TlsFiles files, List<String> contactPoints) throws IOException {
    this.context = files.context();
    this.checkHost = files.checkHost();
    this.hasOwnCa = files.trust().isPresent();
    this.contactPoints = contactPoints;
  }

  @Override
  public SSLEngine newSslEngine(EndPoint endPoint) {
    var node = (InetSocketAddress) endPoint.resolve();
    var engine = context.createSSLEngine(host(node), node.getPort());
    engine.setUseClientMode(true);
    engine.setSSLParameters(checked(engine.getSSLParameters(), node));
    return engine;
  }

  /** Makes a handshake over a connection to this node, as the driver would, and closes it. */
  void shakeHands(Socket connected, InetSocketAddress node) throws IOException {
    var factory = context.getSocketFactory();
    try (var tls = (SSLSocket) factory.createSocket(connected, host(node), node.getPort(), true)) {
      tls.setSSLParameters(checked(tls.getSSLParameters(), node));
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

  private SSLParameters checked(SSLParameters parameters, InetSocketAddress node) {
    if (checkHost) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      InetAddress address = node.getAddress();
      if (hasOwnCa && address != null && host(node).equals(address.getHostAddress())) {
        // The JDK accepts a certificate for the server name or for the host.
        parameters.setServerNames(reverseName(address));
      }
    }
    return parameters;
  }

  /** Returns the name that resolves to the address and back; none if DNS needs over a second. */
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
      return List.of(); // it names no node then
    }
  }
}
