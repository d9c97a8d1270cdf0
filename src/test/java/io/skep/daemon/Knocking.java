package io.skep.daemon;

import static io.skep.testbed.Wait.await;

import io.skep.ca.Credentials;
import io.skep.daemon.manager.SessionPeers;
import io.skep.testbed.Wait;
import io.skep.transport.ControlClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletionException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Tries the ports of a manager with given credentials, like {@code curl}; trusts any server. */
public final class Knocking {
  public static final String SHUT = "shut";
  static final String IN = "in";

  private final ActorSystem<?> actors;
  private final SSLContext tls;

  /** Creates a client with these credentials, or with none. */
  public Knocking(ActorSystem<?> actors, @Nullable Credentials credentials) {
    this.actors = actors;
    this.tls = context(credentials);
  }

  private static SSLContext context(@Nullable Credentials credentials) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          credentials == null ? null : new KeyManager[] {credentials.keyManager()},
          new TrustManager[] {new Anybody()},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns the status of a refusal, {@link #SHUT} or {@link #IN}; {@code IN} is independent of the
   * outcome of the request.
   */
  public String ask(InetSocketAddress port, String method, String path) {
    HttpRequest request =
        HttpRequest.create(path)
            .withMethod(HttpMethods.lookup(method).orElseThrow())
            .withEntity(ContentTypes.APPLICATION_JSON, "GET".equals(method) ? "" : "[]");
    try {
      HttpResponse answer =
          await(ControlClient.forJoining(actors, tls, SessionPeers.CONTROL).send(port, request));
      answer.discardEntityBytes(actors);
      int status = answer.status().intValue();
      return status == 401 || status == 403 ? Integer.toString(status) : IN;
    } catch (CompletionException refused) {
      return SHUT;
    }
  }

  /**
   * Tries to connect to a port that requires a certificate. With TLS 1.3 a client only learns on
   * reading whether its certificate was accepted, and an accepted one may receive nothing. So if a
   * refusal is expected, {@code patient} waits for it.
   */
  public String connect(InetSocketAddress port, boolean patient) throws IOException {
    try (Socket plain = new Socket(port.getAddress(), port.getPort());
        SSLSocket socket =
            (SSLSocket)
                tls.getSocketFactory().createSocket(plain, "127.0.0.1", port.getPort(), true)) {
      socket.startHandshake();
      socket.setSoTimeout(patient ? (int) Wait.TIMEOUT.toMillis() : 100);
      return socket.getInputStream().read() < 0 ? SHUT : IN;
    } catch (SocketTimeoutException silence) {
      return IN;
    } catch (IOException refused) {
      return SHUT;
    }
  }

  /** Trusts any server, with any name. */
  static final class Anybody extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
