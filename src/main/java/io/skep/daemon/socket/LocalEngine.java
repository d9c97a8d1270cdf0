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
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** Only dockerd's own events, which are rare: the stream is read only to notice its end. */
  private static final String EVENTS_PATH = "/events?filters=%7B%22type%22:%5B%22daemon%22%5D%7D";

  interface Job {
    void run() throws IOException, ExecutionException, InterruptedException;
  }

  private final EngineClient client;
  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("sockets").factory());
  private final Thread watcher;

  /** Once {@link #startWatching} has been called, the callback runs after each engine restart. */
  LocalEngine(EngineClient client, Runnable onRestart) {
    this.client = client;
    this.watcher =
        Thread.ofVirtual().name("engine-restarts").unstarted(() -> watchForRestarts(onRestart));
  }

  synchronized void submit(Job job) {
    if (!executor.isShutdown()) {
      executor.execute(() -> retry(job));
    }
  }

  synchronized void startWatching() {
    if (!executor.isShutdown() && watcher.getState() == Thread.State.NEW) {
      watcher.start();
    }
  }

  private void watchForRestarts(Runnable onRestart) {
    AtomicBoolean first = new AtomicBoolean(true);
    retry(
        () -> {
          boolean reconnected = !first.getAndSet(false);
          try (EngineStream events = client.stream(EVENTS_PATH).toCompletableFuture().get()) {
            if (reconnected && events.head().status() == 200) {
              onRestart.run();
            }
            events.awaitEnd();
          }
          throw new IOException("the events end");
        });
  }

  private static void retry(Job job) {
    try {
      while (true) {
        try {
          job.run();
          return;
        } catch (IOException | ExecutionException unavailable) {
          LOG.debug("waiting for the engine: {}", unavailable.toString());
          Thread.sleep(RETRY_DELAY);
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  JsonNode allContainers() throws IOException, ExecutionException, InterruptedException {
    return get("/containers/json?all=1");
  }

  /** Returns an empty object if the container is gone. */
  JsonNode inspect(String container) throws IOException, ExecutionException, InterruptedException {
    return get("/containers/" + container + "/json");
  }

  /** Sends an action such as {@code start} to a container, and returns whether it succeeded. */
  boolean runAction(String container, String action)
      throws ExecutionException, InterruptedException {
    return send("POST", "/containers/" + container + "/" + action).head().status() < 400;
  }

  private JsonNode get(String path) throws IOException, ExecutionException, InterruptedException {
    EngineClient.Response response = send("GET", path);
    int status = response.head().status();
    if (status >= 500) {
      throw new IOException(path + ": status " + status);
    }
    return status == 200 ? Json.tree(response.body()) : Json.object();
  }

  private EngineClient.Response send(String method, String path)
      throws ExecutionException, InterruptedException {
    return client
        .send(method, path, Headers.NONE, ByteString.emptyByteString())
        .toCompletableFuture()
        .get();
  }

  @Override
  public synchronized void close() {
    executor.shutdownNow();
    watcher.interrupt();
  }
}
