package io.skep.daemon.socket;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.http.Json;
import io.skep.api.http.message.Headers;
import io.skep.api.proxy.EngineClient;
import io.skep.api.proxy.EngineStream;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Does work with the engine in the background, in order, and waits for an engine that is away. */
final class LocalEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEngine.class);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** Nearly none: {@code {"type":["daemon"]}}. Only their end matters. */
  private static final String EVENTS = "/events?filters=%7B%22type%22:%5B%22daemon%22%5D%7D";

  /** Work that is repeated from its start if it fails. */
  interface Work {
    void run() throws IOException, ExecutionException, InterruptedException;
  }

  private final EngineClient client;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("sockets").factory());
  private final Thread watcher;

  /**
   * Creates it without asking the engine anything.
   *
   * @param restarted is called after each restart of the engine, from {@link #watch} on
   */
  LocalEngine(EngineClient client, Runnable restarted) {
    this.client = client;
    this.watcher = Thread.ofVirtual().name("engine-restarts").unstarted(() -> follow(restarted));
  }

  /** Returns at once. */
  synchronized void later(Work work) {
    if (!thread.isShutdown()) {
      thread.execute(() -> repeat(work));
    }
  }

  /** Begins to look out for restarts, unless it does so already. */
  synchronized void watch() {
    if (!thread.isShutdown() && watcher.getState() == Thread.State.NEW) {
      watcher.start();
    }
  }

  private void follow(Runnable restarted) {
    AtomicBoolean first = new AtomicBoolean(true);
    repeat(
        () -> {
          boolean again = !first.getAndSet(false);
          try (EngineStream events = client.stream(EVENTS).toCompletableFuture().get()) {
            if (again && events.head().status() == 200) {
              restarted.run();
            }
            events.awaitEnd();
          }
          throw new IOException("the events end");
        });
  }

  private static void repeat(Work work) {
    try {
      while (true) {
        try {
          work.run();
          return;
        } catch (IOException | ExecutionException away) {
          LOG.debug("waiting for the engine: {}", away.toString());
          Thread.sleep(RETRY);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Lists all containers, running or not. */
  JsonNode containers() throws IOException, ExecutionException, InterruptedException {
    return get("/containers/json?all=1");
  }

  /** Returns an empty object if the container is gone. */
  JsonNode inspect(String container) throws IOException, ExecutionException, InterruptedException {
    return get("/containers/" + container + "/json");
  }

  /** Starts or stops a container, and returns whether the engine has done so. */
  boolean tell(String container, String verb) throws ExecutionException, InterruptedException {
    return send("POST", "/containers/" + container + "/" + verb).head().status() < 400;
  }

  private JsonNode get(String path) throws IOException, ExecutionException, InterruptedException {
    EngineClient.Answer answer = send("GET", path);
    int status = answer.head().status();
    if (status >= 500) {
      throw new IOException(path + ": status " + status);
    }
    return status == 200 ? Json.tree(answer.body()) : Json.object();
  }

  private EngineClient.Answer send(String method, String path)
      throws ExecutionException, InterruptedException {
    return client
        .send(method, path, Headers.NONE, ByteString.emptyByteString())
        .toCompletableFuture()
        .get();
  }

  @Override
  public synchronized void close() {
    thread.shutdownNow();
    watcher.interrupt();
  }
}
