package io.skep.api.proxy;

import io.skep.api.http.EngineUpstream;
import io.skep.api.http.ListenAddress;
import io.skep.api.http.RequestTarget;
import io.skep.api.http.message.BodyFraming;
import io.skep.api.http.message.Duplex;
import io.skep.api.http.message.Headers;
import io.skep.api.http.message.MessageInput;
import io.skep.api.http.message.RequestHead;
import io.skep.api.http.message.ResponseHead;
import io.skep.api.http.message.SocketDuplex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends Skep's own requests to Docker Engine, each on its own connection and virtual thread. */
public final class EngineClient {

  private static final Logger LOG = LoggerFactory.getLogger(EngineClient.class);

  /** Timeout for a complete response that is not streamed. */
  private static final long TIMEOUT_SECONDS = 60;

  /** Timeout for requests that make the engine walk files or mount a container's volumes. */
  private static final long SLOW_TIMEOUT_SECONDS = 600;

  /** Limit for responses to {@link #call}, so that no worker can fill a manager's memory. */
  private static final int MAX_CALL_RESPONSE_BYTES = 4 << 20;

  private final ListenAddress address;

  public EngineClient(ListenAddress address) {
    this.address = address;
  }

  public ListenAddress address() {
    return address;
  }

  public record Response(ResponseHead head, ByteString body) {}

  Duplex open() throws IOException {
    return SocketDuplex.connect(address.socketAddress());
  }

  /**
   * Sends a GET and reads the whole response. The path includes the API version and query. Fails
   * with an {@link IOException} if the engine does not respond, and times out after a minute.
   */
  public CompletionStage<Response> get(String path) {
    return send("GET", path, Headers.NONE, ByteString.emptyByteString());
  }

  /** Like {@link #get}, with any method and a body. */
  public CompletionStage<Response> send(
      String method, String path, Headers headers, ByteString body) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    onVirtualThread(
        response,
        () -> {
          Duplex engine = open();
          CompletionStage<Response> bounded =
              response.orTimeout(timeoutSeconds(method, path), TimeUnit.SECONDS);
          bounded.whenComplete((done, failure) -> engine.close());
          response.complete(exchange(engine, method, path, headers, body, Integer.MAX_VALUE));
        });
    return response;
  }

  /** Sends a GET; completes when the headers arrive. The caller must consume or close the body. */
  public CompletionStage<EngineStream> stream(String path) {
    CompletableFuture<EngineStream> response = new CompletableFuture<>();
    onVirtualThread(
        response,
        () -> {
          Duplex engine = open();
          try {
            engine.write(head("GET", path, Headers.NONE, 0).bytes());
            MessageInput input = new MessageInput(engine);
            ResponseHead head = input.readResponseHead();
            response.complete(new EngineStream(head, engine, input, BodyFraming.of("GET", head)));
          } catch (IOException broken) {
            engine.close();
            throw broken;
          }
        });
    return response;
  }

  /**
   * Sends a request with a JSON body, which may be empty, to the engine of any node. Blocks for up
   * to a minute, and throws {@code ApiException} if the engine does not respond.
   */
  public static Response call(EngineUpstream engine, String method, String path, ByteString body) {
    String downgradedPath =
        engine
            .adaptRequest(head(method, path, Headers.NONE, 0), RequestTarget.parse(path))
            .target();
    try (Duplex connection = engine.open()) {
      CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .execute(connection::close);
      return exchange(
          connection,
          method,
          downgradedPath,
          Headers.NONE.with("Content-Type", "application/json"),
          body,
          MAX_CALL_RESPONSE_BYTES);
    } catch (IOException e) {
      throw engine.unreachableError(e);
    }
  }

  private static Response exchange(
      Duplex engine, String method, String path, Headers headers, ByteString body, int maxBytes)
      throws IOException {
    engine.write(head(method, path, headers, body.size()).bytes());
    try {
      engine.write(body.toArrayUnsafe());
    } catch (IOException cutOff) {
      // The engine may respond before it has read the whole body, and close the connection.
      LOG.debug("the engine stopped reading the request", cutOff);
    }
    MessageInput input = new MessageInput(engine);
    ResponseHead head = input.readResponseHead();
    BodyCollector bytes = new BodyCollector();
    AtomicLong size = new AtomicLong();
    input.decodeBody(
        BodyFraming.of(method, head),
        chunk -> {
          if (size.addAndGet(chunk.remaining()) > maxBytes) {
            throw new IOException("the response is larger than " + maxBytes + " bytes");
          }
          bytes.write(chunk);
        });
    return new Response(head, bytes.result());
  }

  private static RequestHead head(String method, String path, Headers headers, int length) {
    List<Headers.Header> all = new ArrayList<>();
    all.add(new Headers.Header("Host", "docker"));
    all.addAll(headers.all());
    if (length > 0) {
      all.add(new Headers.Header("Content-Length", Integer.toString(length)));
    }
    return new RequestHead(method, path, "HTTP/1.1", new Headers(all));
  }

  private interface BlockingTask {
    void run() throws IOException;
  }

  private static void onVirtualThread(CompletableFuture<?> result, BlockingTask work) {
    Thread.ofVirtual()
        .name("engine-client")
        .start(
            () -> {
              try {
                work.run();
              } catch (IOException | RuntimeException failed) {
                result.completeExceptionally(failed);
              }
            });
  }

  /** A restart may take as long as its container needs to stop, so it has almost no timeout. */
  private static long timeoutSeconds(String method, String path) {
    if (path.contains("/restart")) {
      return TimeUnit.DAYS.toSeconds(1);
    }
    boolean walksFiles =
        path.contains("size=")
            || path.contains("/system/df")
            || (method.equals("DELETE") && path.contains("/volumes/"));
    return walksFiles || path.contains("/start") ? SLOW_TIMEOUT_SECONDS : TIMEOUT_SECONDS;
  }
}
