package io.skep.api.http;

import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Bytes;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An engine on a unix socket whose responses are set by the test. Pings report API version 1.41.
 */
public final class FakeEngine implements AutoCloseable {

  private final ListenAddress address;
  private final ServerSocketChannel channel;
  private final Thread acceptor = Thread.ofVirtual().unstarted(this::accept);
  private final List<RequestHead> requests = new CopyOnWriteArrayList<>();
  private volatile String oldest = "1.12";
  private volatile String newest = "1.41";
  private volatile Script script = conversation -> conversation.answer(404, "{}\n");

  private FakeEngine(ListenAddress address, ServerSocketChannel channel) {
    this.address = address;
    this.channel = channel;
  }

  /** Handles one connection to the engine, after the first request head was read. */
  @FunctionalInterface
  public interface Script {
    void run(Conversation conversation) throws IOException;
  }

  /** One connection to the engine. */
  public record Conversation(
      SocketDuplex socket, MessageInput input, RequestHead request, String version) {
    public void send(String text) throws IOException {
      socket.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends the lines of a head, and the empty line after it. */
    public void head(String... lines) throws IOException {
      send(String.join("\r\n", lines) + "\r\n\r\n");
    }

    public void answer(int status, String body) throws IOException {
      head(
          "HTTP/1.1 " + status + " X",
          "Api-Version: " + version,
          "Content-Type: application/json",
          "Content-Length: " + body.length());
      send(body);
    }

    public String body() throws IOException {
      Bytes.Collected body = new Bytes.Collected();
      input.copyBody(BodyFraming.of(request), body);
      return body.text();
    }

    public String read(int length) throws IOException {
      Bytes.Collected text = new Bytes.Collected();
      input.copyBody(new BodyFraming.Length(length), text);
      return text.text();
    }

    /** Reads until the peer closes the connection. */
    public String rest() throws IOException {
      Bytes.Collected text = new Bytes.Collected();
      input.copyUntilEnd(text);
      return text.text();
    }
  }

  public static FakeEngine start(Path folder) throws IOException {
    ListenAddress address = new ListenAddress.Unix(folder.resolve("engine.sock"));
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    channel.bind(address.socketAddress(), 1024);
    FakeEngine engine = new FakeEngine(address, channel);
    engine.acceptor.start();
    return engine;
  }

  public ListenAddress address() {
    return address;
  }

  /** Simulates another engine, with this range of API versions. */
  public void speaks(String from, String to) {
    oldest = from;
    newest = to;
  }

  /** Sets the handler for all requests except those for the version. */
  public void does(Script next) {
    script = next;
  }

  /**
   * Like {@link #does}, for one request; the result completes when the handler ends, or fails with
   * its error.
   */
  public CompletableFuture<Void> doesOnce(Script next) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    does(
        conversation -> {
          try {
            next.run(conversation);
            done.complete(null);
          } catch (IOException | RuntimeException | AssertionError failed) {
            done.completeExceptionally(failed);
          }
        });
    return done;
  }

  /** Returns the heads of all requests except those for the version, in order. */
  public List<RequestHead> requests() {
    return requests;
  }

  private void accept() {
    while (channel.isOpen()) {
      try {
        SocketChannel accepted = channel.accept();
        Thread.ofVirtual().start(() -> serve(accepted));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void serve(SocketChannel accepted) {
    try (SocketDuplex socket = SocketDuplex.of(accepted)) {
      MessageInput input = new MessageInput(socket);
      RequestHead head = input.readRequestHead();
      Conversation conversation = new Conversation(socket, input, head, newest);
      if (head.target().endsWith("/_ping")) {
        conversation.head(
            "HTTP/1.1 200 OK",
            "Api-Version: " + newest,
            "Ostype: linux",
            "Builder-Version: 1",
            "Content-Length: 0");
      } else if (head.target().equals("/version")) {
        conversation.answer(200, "{\"MinAPIVersion\":\"" + oldest + "\"}");
      } else {
        requests.add(head);
        script.run(conversation);
      }
    } catch (IOException gone) {
      return;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
    // Clients can connect until the accepting thread has ended.
    try {
      acceptor.join();
    } catch (InterruptedException hurried) {
      Thread.currentThread().interrupt();
    }
  }
}
