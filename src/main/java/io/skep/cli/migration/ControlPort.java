package io.skep.cli.migration;

import io.skep.ca.JoinTrust;
import io.skep.cli.client.CommandFailed;
import io.skep.model.NodePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocket;

/** Probes a manager's control port, on which Docker Swarm or Skep may listen during a migration. */
record ControlPort(String host, int port) {
  private static final int DEFAULT_PORT = 2377;
  private static final int TIMEOUT_MILLIS = 3000;
  private static final int MAX_RESPONSE_BYTES = 64 * 1024;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?");

  static ControlPort parse(String address) {
    try {
      URI uri = URI.create("tcp://" + address);
      if (uri.getHost() != null && uri.getPath().isEmpty() && uri.getPort() < 0xffff) {
        return new ControlPort(uri.getHost(), uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort());
      }
    } catch (IllegalArgumentException expected) {
      // Reported below, like any other invalid address.
    }
    throw new CommandFailed("manager: " + address + " (expected: HOST:PORT)");
  }

  /** Returns Skep's root CA certificate, unverified; empty unless Skep is listening. */
  Optional<String> fetchSkepRootCa() {
    try (Socket plain = connect(port);
        Socket tls =
            JoinTrust.unverified().getSocketFactory().createSocket(plain, host, port, true)) {
      String request =
          "GET /control/v1/ca HTTP/1.1\r\nHost: " + this + "\r\nConnection: close\r\n\r\n";
      tls.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      Matcher root =
          CERTIFICATE.matcher(
              new String(
                  tls.getInputStream().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.US_ASCII));
      return root.results().findFirst().map(MatchResult::group);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Whether the port belongs to a manager of the swarm with this root CA certificate. */
  boolean isManagerOf(String rootCa) {
    try (Socket plain = connect(port);
        SSLSocket tls =
            (SSLSocket)
                JoinTrust.managersSignedBy(rootCa)
                    .getSocketFactory()
                    .createSocket(plain, host, port, true)) {
      tls.startHandshake();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Fails if a firewall blocks the manager's Raft port, which Skep needs and Docker Swarm does not.
   * Nothing listens there yet, so "connection refused" counts as success.
   */
  void requireReachableRaftPort() {
    int raft = new NodePorts(port).raft();
    try {
      connect(raft).close();
    } catch (ConnectException expected) {
      // The host refused the connection, so the port is reachable.
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot reach %s:%d (%s). Managers need this TCP port of each other; open it first"
              .formatted(host, raft, e.getMessage()));
    }
  }

  void requireFreeRaftPort() {
    int raft = new NodePorts(port).raft();
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(host, raft));
    } catch (IOException e) {
      throw new CommandFailed(
          "cannot listen on TCP port %d (%s), which a manager needs"
              .formatted(raft, e.getMessage()));
    }
  }

  boolean isListening(int otherPort) {
    try {
      connect(otherPort).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private Socket connect(int targetPort) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(host, targetPort), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
