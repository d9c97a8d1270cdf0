package io.skep.ca;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Checks that a server is reachable and has a valid certificate. */
final class Handshake {
  private static final int HTTPS_PORT = 443;

  private Handshake() {}

  static void perform(SSLContext context, URI address, Duration timeout) throws IOException {
    int millis = (int) timeout.toMillis();
    int port = address.getPort() < 0 ? HTTPS_PORT : address.getPort();
    String host = address.getHost().replaceAll("[\\[\\]]", "");
    try (Socket plain = new Socket()) {
      plain.connect(new InetSocketAddress(host, port), millis);
      plain.setSoTimeout(millis);
      try (Socket wrapped = context.getSocketFactory().createSocket(plain, host, port, true)) {
        SSLSocket tls = (SSLSocket) wrapped;
        SSLParameters parameters = tls.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        tls.setSSLParameters(parameters);
        tls.startHandshake();
      }
    }
  }
}
