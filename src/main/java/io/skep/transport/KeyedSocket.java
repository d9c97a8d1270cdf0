package io.skep.transport;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.ExtendedSSLSession;

/**
 * The raw TCP socket of a connection between nodes that has stopped using TLS, for bulk data that
 * the caller encrypts in a faster way. The key is 32 bytes exported from the TLS session, which
 * only the two ends know.
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record KeyedSocket(Socket socket, byte[] key) {
  static KeyedSocket of(ControlSocket socket) throws IOException {
    ExtendedSSLSession session = (ExtendedSSLSession) socket.tls().getSession();
    return new KeyedSocket(
        socket.tcp(), session.exportKeyingMaterialData("EXPERIMENTAL-skep-hand-over", null, 32));
  }
}
