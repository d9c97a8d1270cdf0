package io.skep.agent.docker;

import io.skep.agent.engine.EnginePlugin;
import io.skep.protocol.secret.SecretAnswer;
import io.skep.protocol.secret.SecretAnswer.Failure;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.protocol.secret.SecretRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Calls the plugins of this host that provide secrets. Each call has a thread, a connection and a
 * deadline of its own. Thread-safe.
 */
public final class SecretPlugins implements SecretDrivers {
  /** For each secret, so that one for which the driver hangs holds up no other. */
  static final int CALLS_AT_ONCE = 16;

  private final PluginLookup lookup;
  private final Duration timeout;
  private final Map<String, Turns> turns = new HashMap<>();

  /** The calls for one secret; forgotten when there are none. */
  private static final class Turns {
    final Semaphore free = new Semaphore(CALLS_AT_ONCE, true);
    int users;
  }

  /**
   * Creates it; connects to nothing.
   *
   * @param installed lists the engine's managed plugins
   * @param timeout for a call, and also for the wait for its turn
   */
  public SecretPlugins(Supplier<List<EnginePlugin>> installed, Duration timeout) {
    this(new PluginLookup(installed, Path.of("/")), timeout);
  }

  SecretPlugins(PluginLookup lookup, Duration timeout) {
    this.lookup = lookup;
    this.timeout = timeout;
  }

  @Override
  public CompletableFuture<Optional<Failure>> lookUp(String driver) {
    return SecretPlugins.<Optional<Failure>>onOwnThread(found -> found.complete(absence(driver)))
        .completeOnTimeout(
            Optional.of(
                new Failure("cannot be looked up: the engine did not answer in " + limit())),
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private Optional<Failure> absence(String driver) {
    try {
      var _ = lookup.secretProvider(driver);
      return Optional.empty();
    } catch (PluginException e) {
      return Optional.of(new Failure(e.words()));
    }
  }

  @Override
  public CompletableFuture<SecretAnswer> ask(String driver, SecretRequest request) {
    return onOwnThread(answer -> inTurn(driver, request, answer));
  }

  @SuppressWarnings("Interruption") // closes the connection of a call that is given up
  private static <T> CompletableFuture<T> onOwnThread(Consumer<CompletableFuture<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread = Thread.ofVirtual().name("secret-driver").start(() -> work.accept(result));
    var _ =
        result.whenComplete(
            (_, _) -> {
              // What depends on the result runs on that thread too, if it has completed it.
              if (!thread.equals(Thread.currentThread())) {
                thread.interrupt();
              }
            });
    return result;
  }

  private void inTurn(
      String driver, SecretRequest request, CompletableFuture<SecretAnswer> answer) {
    String key = driver + " " + request.secretName();
    Semaphore free = join(key);
    try {
      if (!free.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        answer.complete(new Failure("is still busy with other tasks after " + limit()));
        return;
      }
      try {
        var _ =
            answer.completeOnTimeout(
                new Failure("did not answer in " + limit()),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        answer.complete(call(driver, request));
      } finally {
        free.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      leave(key);
      answer.complete(new Failure("could not be called")); // if an exception has ended the thread
    }
  }

  private SecretAnswer call(String driver, SecretRequest request) {
    try {
      PluginLookup.Found plugin = lookup.secretProvider(driver);
      try (PluginConnection connection = new PluginConnection(plugin.address())) {
        if (plugin.legacy()) {
          SecretAnswers.requireProvider(connection.post("/Plugin.Activate", new byte[0]));
        }
        return SecretAnswers.value(
            connection.post("/SecretProvider.GetSecret", SecretAnswers.json(request)));
      }
    } catch (PluginException e) {
      return new Failure(e.words());
    }
  }

  private String limit() {
    long millis = timeout.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
  }

  private synchronized Semaphore join(String key) {
    Turns own = turns.computeIfAbsent(key, _ -> new Turns());
    own.users++;
    return own.free;
  }

  private synchronized void leave(String key) {
    Turns own = turns.get(key);
    if (own != null && --own.users == 0) {
      turns.remove(key);
    }
  }
}
