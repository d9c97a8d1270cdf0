package io.skep.api.http;

import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** The server's end of a connection with TLS. Buffers must be on the heap. */
final class TlsDuplex implements Duplex {
  private final SocketDuplex plain;
  private final SSLSocket socket;
  private boolean inputEnded;

  /** Prepares the handshake. A client certificate is optional. */
  TlsDuplex(SocketDuplex plain, SSLContext context) throws IOException {
    this.plain = plain;
    this.socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(plain.socket(), (InputStream) null, true);
    socket.setWantClientAuth(true);
  }

  /** Does the handshake, and returns the client's certificate; null if it has none. */
  @Nullable X509Certificate handshake() throws IOException {
    socket.startHandshake();
    try {
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException none) {
      return null;
    }
  }

  @Override
  @SuppressWarnings("ByteBufferBackingArray") // arrayOffset() is respected
  public int read(ByteBuffer into) throws IOException {
    if (inputEnded) {
      return -1; // reading again would throw, although the socket can still write
    }
    int read =
        socket
            .getInputStream()
            .read(into.array(), into.arrayOffset() + into.position(), into.remaining());
    into.position(into.position() + Math.max(0, read));
    inputEnded = read < 0;
    return read;
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    socket.getOutputStream().write(copy);
  }

  @Override
  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  /** Closes without a TLS alert, because sending one would block on a client that does not read. */
  @Override
  public void close() {
    plain.close();
  }
}
