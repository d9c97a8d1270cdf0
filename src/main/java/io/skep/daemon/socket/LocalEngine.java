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

/**
 * Runs jobs against the local Docker Engine in the background, in order, retrying while the engine
 * is down. Also detects restarts of the engine.
 */
final class LocalEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEngine.class);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** Only daemon events, which are rare: the stream is read only to notice when it ends. */
  private static final String EVENTS = "/events?filters=%7B%22type%22:%5B%22daemon%22%5D%7D";

  /** A job that is retried from the start if it fails. */
  interface Work {
    void run() throws IOException, ExecutionException, InterruptedException;
  }

  private final EngineClient client;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("sockets").factory());
  private final Thread watcher;

  /** Once {@link #watch} has been called, the callback runs after each engine restart. */
  LocalEngine(EngineClient client, Runnable restarted) {
    this.client = client;
    this.watcher = Thread.ofVirtual().name("engine-restarts").unstarted(() -> follow(restarted));
  }

  synchronized void later(Work work) {
    if (!thread.isShutdown()) {
      thread.execute(() -> repeat(work));
    }
  }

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

  /** Sends an action such as {@code start} to a container, and returns whether it succeeded. */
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
