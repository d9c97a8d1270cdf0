package io.skep.testbed;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/**
 * A registry, token service or proxy on loopback, which keeps all requests. Unlike the JDK's server
 * it hangs up on a TLS handshake that it does not expect, as real ones do.
 */
public final class MockRegistry implements AutoCloseable {
  private static final int HANDSHAKE = 0x16;

  private final ServerSocket server;
  private final List<Request> requests = new CopyOnWriteArrayList<>();
  private volatile Function<Request, Reply> replies = request -> Reply.of(404);

  /** A request; its headers ignore case. */
  public record Request(String method, String target, Map<String, String> headers, String body) {
    public String authorization() {
      return headers.getOrDefault("Authorization", "");
    }
  }

  /** A response, with headers as whole lines. */
  public record Reply(int status, List<String> headers, String body) {
    public static Reply of(int status, String... headers) {
      return new Reply(status, List.of(headers), "");
    }

    public static Reply digest(String digest) {
      return of(200, "Docker-Content-Digest: " + digest);
    }

    /** Single quotes stand for double ones. */
    public static Reply json(String json) {
      return new Reply(200, List.of(), json.replace('\'', '"'));
    }
  }

  /** Serves plain HTTP. */
  public MockRegistry() throws IOException {
    this(new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1")));
  }

  private MockRegistry(ServerSocket server) {
    this.server = server;
    Thread.ofVirtual().start(this::accept);
  }

  /** Serves HTTPS. */
  public static MockRegistry secured(SSLContext tls, boolean wantsCertificate) throws IOException {
    SSLServerSocket server =
        (SSLServerSocket)
            tls.getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    server.setNeedClientAuth(wantsCertificate);
    return new MockRegistry(server);
  }

  /** Returns its address and port. */
  public String host() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  public void reply(Function<Request, Reply> next) {
    replies = next;
  }

  public List<Request> requests() {
    return List.copyOf(requests);
  }

  /** Counts the requests for manifests with this method. */
  public long manifests(String method) {
    return requests.stream()
        .filter(each -> each.method.equals(method) && each.target.contains("/manifests/"))
        .count();
  }

  private void accept() {
    try {
      while (!server.isClosed()) {
        Socket socket = server.accept();
        Thread.ofVirtual().start(() -> serve(socket));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
      int first = in.read();
      if (first < 0 || first == HANDSHAKE) {
        // containerd falls back to plain HTTP only after this answer.
        socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(ISO_8859_1));
        return;
      }
      Request request = read((char) first + in.readLine(), in);
      requests.add(request);
      Reply reply = replies.apply(request);
      StringBuilder out = new StringBuilder("HTTP/1.1 " + reply.status + " Reply\r\n");
      reply.headers.forEach(line -> out.append(line).append("\r\n"));
      out.append("Connection: close\r\nContent-Length: " + reply.body.length() + "\r\n\r\n");
      socket.getOutputStream().write(out.append(reply.body).toString().getBytes(ISO_8859_1));
    } catch (IOException hungUp) {
      // As a client does that distrusts the certificate.
    }
  }

  private static Request read(String start, BufferedReader in) throws IOException {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
      String[] parts = line.split(":", 2);
      headers.put(parts[0], parts[1].strip());
    }
    StringBuilder body = new StringBuilder();
    while (body.length() < Integer.parseInt(headers.getOrDefault("Content-Length", "0"))) {
      body.append((char) in.read());
    }
    String[] words = start.split(" ", 3);
    return new Request(words[0], words[1], headers, body.toString());
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
