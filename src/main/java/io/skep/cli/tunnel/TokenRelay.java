package io.skep.cli.tunnel;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * A unix socket that is proxied to a daemon, optionally over TLS, and adds the user's token to each
 * request. The HTTP headers in Docker's config cannot do that, because buildx does not send them.
 */
public final class TokenRelay {
  private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
  private static final int MAX_HEADER_BYTES = 1 << 20;
  private static final Pattern UPGRADE = Pattern.compile("(?im)^Upgrade:");

  private TokenRelay() {}

  /** Listens until the channel is closed. The socket's directory must be private to this user. */
  public static ServerSocketChannel listen(
      Path socket, URI daemon, @Nullable SSLContext tls, @Nullable String authorization)
      throws IOException {
    return Relay.listen(
        UnixDomainSocketAddress.of(socket),
        () -> {
          Relay.Upstream peer = daemon.getScheme().equals("unix") ? unix(daemon) : tcp(daemon, tls);
          return authorization == null
              ? peer
              : new Relay.Upstream(
                  peer.in(),
                  new AuthorizingStream(peer.out(), authorization),
                  peer.outputCloser(),
                  peer.closer());
        });
  }

  private static Relay.Upstream unix(URI daemon) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(daemon.getPath()));
    return new Relay.Upstream(
        Channels.newInputStream(channel),
        Channels.newOutputStream(channel),
        channel::shutdownOutput,
        channel);
  }

  private static Relay.Upstream tcp(URI daemon, @Nullable SSLContext tls) throws IOException {
    int port = daemon.getPort() > 0 ? daemon.getPort() : tls == null ? 80 : 443;
    Socket socket = new Socket();
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(daemon.getHost(), port), CONNECT_TIMEOUT_MILLIS);
    if (tls != null) {
      SSLSocket secure =
          (SSLSocket) tls.getSocketFactory().createSocket(socket, daemon.getHost(), port, true);
      SSLParameters parameters = secure.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secure.setSSLParameters(parameters);
      socket = secure;
    }
    return new Relay.Upstream(
        socket.getInputStream(), socket.getOutputStream(), socket::shutdownOutput, socket);
  }

  /** Adds the token to the first request, and "Connection: close" so that no other follows. */
  private static final class AuthorizingStream extends FilterOutputStream {
    private final String authorization;
    private final StringBuilder buffered = new StringBuilder();
    private boolean isHeaderSent;

    AuthorizingStream(OutputStream out, String authorization) {
      super(out);
      this.authorization = authorization;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (isHeaderSent) {
        out.write(bytes, offset, length);
        return;
      }
      int end = buffered.append(new String(bytes, offset, length, ISO_8859_1)).indexOf("\r\n\r\n");
      if (end >= 0) {
        String head = buffered.substring(0, end).replaceAll("(?i)\r\nAuthorization:[^\r]*", "");
        if (!UPGRADE.matcher(head).find()) {
          head = head.replaceAll("(?i)\r\nConnection:[^\r]*", "") + "\r\nConnection: close";
        }
        out.write(
            (head + "\r\nAuthorization: " + authorization + buffered.substring(end))
                .getBytes(ISO_8859_1));
        isHeaderSent = true;
      } else if (buffered.length() > MAX_HEADER_BYTES) {
        throw new IOException("the head of a request is too long");
      }
    }
  }
}
