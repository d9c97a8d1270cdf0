package io.skep.transport;

import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.ExtendedSSLSession;

/**
 * A connection to a control port that has left TLS, for bulk data that its users encrypt faster.
 *
 * @param key 32 bytes from the TLS session, which only its two ends know
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record KeyedSocket(Socket socket, byte[] key) {
  static KeyedSocket of(ControlSocket socket) throws IOException {
    ExtendedSSLSession session = (ExtendedSSLSession) socket.tls().getSession();
    return new KeyedSocket(
        socket.tcp(), session.exportKeyingMaterialData("EXPERIMENTAL-skep-hand-over", null, 32));
  }
}
