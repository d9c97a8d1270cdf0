package io.skep.audit.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server on the loopback interface that checks signatures and keeps what it gets. */
public final class Receiver implements AutoCloseable {
  /** A status that is never sent: the request is left without an answer. */
  public static final int SILENT = 0;

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * A message with a valid signature.
   *
   * @param id the header {@code webhook-id}
   * @param index the index of the event
   */
  public record Message(String id, long index, String type, int answered) {
    /** Whether the receiver took it. */
    public boolean isTaken() {
      return answered == 204;
    }
  }

  private final List<Message> messages = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final SigningKey key;
  private final HttpServer server;
  private volatile int status = 204;

  private Receiver(SigningKey key, int port) throws IOException {
    this.key = key;
    this.server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
  }

  /** Starts it on a free port, or on a given one. */
  public static Receiver start(String secret, int port) throws IOException {
    return new Receiver(SigningKey.parse(secret), port);
  }

  /** Returns its port. */
  public int port() {
    return server.getAddress().getPort();
  }

  /** Returns its address. */
  public String url() {
    return "http://127.0.0.1:" + port() + "/events";
  }

  /** Sets the status of later answers. */
  public void answer(int next) {
    status = next;
  }

  /** Returns all messages so far, the refused ones too. */
  public List<Message> messages() {
    return List.copyOf(messages);
  }

  /** Returns the indexes of the events that it took, in the order in which they came. */
  public List<Long> taken() {
    return messages.stream().filter(Message::isTaken).map(Message::index).toList();
  }

  private void answer(HttpExchange exchange) throws IOException {
    String id = exchange.getRequestHeaders().getFirst("webhook-id");
    long time = Long.parseLong(exchange.getRequestHeaders().getFirst("webhook-timestamp"));
    byte[] body = exchange.getRequestBody().readAllBytes();
    boolean signed =
        key.sign(id, time, body).equals(exchange.getRequestHeaders().getFirst("webhook-signature"));
    JsonNode event = JSON.readTree(body);
    int now = signed ? status : 401;
    messages.add(new Message(id, event.path("id").asLong(), event.path("type").asText(), now));
    if (now != SILENT) {
      exchange.sendResponseHeaders(now, -1);
      exchange.close();
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
