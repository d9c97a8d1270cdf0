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

/** Calls secret provider plugins, each call with its own thread and connection. Thread-safe. */
public final class SecretPlugins implements SecretDrivers {
  /** The limit is per secret, so that a secret on which the plugin hangs blocks no others. */
  static final int CALLS_AT_ONCE = 16;

  private final PluginLookup lookup;
  private final Duration timeout;
  private final Map<String, Turns> turns = new HashMap<>();

  /** Limits the concurrent calls for one secret; removed when no call holds or awaits a permit. */
  private static final class Turns {
    final Semaphore free = new Semaphore(CALLS_AT_ONCE, true);
    int users;
  }

  /** The timeout applies to each call, and separately to its wait for a permit. */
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

  @SuppressWarnings("Interruption") // The interrupt closes the connection of an aborted call.
  private static <T> CompletableFuture<T> onOwnThread(Consumer<CompletableFuture<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread = Thread.ofVirtual().name("secret-driver").start(() -> work.accept(result));
    var _ =
        result.whenComplete(
            (_, _) -> {
              // Do not interrupt the worker if it completed the result, as it runs the callbacks.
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
      // no effect unless an exception was thrown
      answer.complete(new Failure("could not be called"));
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
