package io.skep.transport;

import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.protocol.MessageChannel;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Either end of a TLS connection to a manager's port for requests between nodes. If ALPN selects
 * {@link #CHANNEL_PROTOCOL}, the connection is a channel: each message is a four-byte length
 * followed by its content. Otherwise the connection carries HTTP.
 */
final class ControlSocket implements MessageChannel {
  private static final Logger LOG = LoggerFactory.getLogger(ControlSocket.class);
  private static final String CHANNEL_PROTOCOL = "skep/1";

  /** Kept for {@link #close}, because closing the TLS socket would wait for a blocked write. */
  private final Socket tcp;

  private final SSLSocket tls;
  private final InputStream in;
  private final OutputStream out;
  private final @Nullable X509Certificate certificate;
  private final Optional<Identity> peer;
  private final Predicate<Identity> allowed;

  private ControlSocket(Socket tcp, SSLSocket tls, Predicate<Identity> allowed) throws IOException {
    tcp.setTcpNoDelay(true);
    tls.setEnabledProtocols(new String[] {Credentials.TLS_VERSION});
    tls.startHandshake();
    this.tcp = tcp;
    this.tls = tls;
    this.in = new BufferedInputStream(tls.getInputStream(), 512);
    this.out = tls.getOutputStream();
    this.certificate = certificateOf(tls);
    this.peer = Optional.ofNullable(certificate).flatMap(Identity::of);
    this.allowed = allowed;
  }

  /** Does the server's handshake, which asks for a certificate without requiring one. */
  static ControlSocket accept(Socket tcp, SSLContext context) throws IOException {
    SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(tcp, null, true);
    tls.setWantClientAuth(true);
    tls.setHandshakeApplicationProtocolSelector(
        (socket, offered) -> offered.contains(CHANNEL_PROTOCOL) ? CHANNEL_PROTOCOL : "");
    return new ControlSocket(tcp, tls, peer -> true);
  }

  /** Does the client's handshake. {@code allowed} tests the server's identity at each message. */
  static ControlSocket connect(Socket tcp, SSLContext context, Predicate<Identity> allowed)
      throws IOException {
    String host = tcp.getInetAddress().getHostAddress();
    SSLSocket tls =
        (SSLSocket) context.getSocketFactory().createSocket(tcp, host, tcp.getPort(), true);
    SSLParameters parameters = tls.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {CHANNEL_PROTOCOL});
    tls.setSSLParameters(parameters);
    return new ControlSocket(tcp, tls, allowed);
  }

  private static @Nullable X509Certificate certificateOf(SSLSocket tls) {
    try {
      return tls.getSession().getPeerCertificates()[0] instanceof X509Certificate it ? it : null;
    } catch (SSLPeerUnverifiedException noCertificate) {
      return null;
    }
  }

  boolean isChannel() {
    return CHANNEL_PROTOCOL.equals(tls.getApplicationProtocol());
  }

  /** Returns the peer's identity. Throws if its certificate has expired since the handshake. */
  Optional<Identity> peer() throws CertificateException {
    if (certificate != null) {
      certificate.checkValidity();
    }
    return peer;
  }

  String remoteAddress() {
    return tcp.getInetAddress().getHostAddress();
  }

  /** The raw socket. It can bypass TLS after a response, as TLS never reads past its record. */
  Socket tcp() {
    return tcp;
  }

  SSLSocket tls() {
    return tls;
  }

  /** Zero means no timeout. */
  void setReadTimeout(Duration timeout) throws IOException {
    tcp.setSoTimeout(millis(timeout));
  }

  static int millis(Duration timeout) {
    return Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
  }

  /** Waits for data or the end of the stream without consuming it; returns false on timeout. */
  boolean awaitMessage() throws IOException {
    try {
      in.mark(1);
      var _ = in.read();
      in.reset();
      return true;
    } catch (SocketTimeoutException silent) {
      return false;
    }
  }

  @Override
  public byte[] read(int maxBytes) throws IOException {
    int length = ByteBuffer.wrap(readExactly(Integer.BYTES)).getInt();
    if (length < 0 || length > maxBytes) {
      throw new IOException(
          "message of %s bytes (expected: <= %d)"
              .formatted(Integer.toUnsignedString(length), maxBytes));
    }
    byte[] message = readExactly(length);
    requireAllowed();
    return message;
  }

  private byte[] readExactly(int length) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new EOFException("closed by the other end");
    }
    return bytes;
  }

  @Override
  public void write(List<byte[]> messages) throws IOException {
    requireAllowed();
    int length = 0;
    for (byte[] message : messages) {
      length += Integer.BYTES + message.length;
    }
    ByteBuffer buffer = ByteBuffer.allocate(length);
    for (byte[] message : messages) {
      buffer.putInt(message.length).put(message);
    }
    out.write(buffer.array());
  }

  private void requireAllowed() throws SSLException {
    if (peer.isPresent() && !allowed.test(peer.get())) {
      close();
      throw new SSLException("node " + peer.get().node() + " is not allowed here any more");
    }
  }

  @Override
  public void endOutput() {
    closeQuietly(tcp::shutdownOutput);
  }

  @Override
  public void close() {
    closeQuietly(tcp);
  }

  /** Closes a resource and ignores errors, because the peer may have closed it first. */
  static void closeQuietly(Closeable resource) {
    try {
      resource.close();
    } catch (IOException e) {
      LOG.trace("closed already", e);
    }
  }
}
