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
  static final int MAX_CALLS_PER_SECRET = 16;

  private final PluginLookup lookup;
  private final Duration timeout;
  private final Map<String, CallLimiter> limiters = new HashMap<>();

  /** Limits the concurrent calls for one secret; removed when no call holds or awaits a permit. */
  private static final class CallLimiter {
    final Semaphore permits = new Semaphore(MAX_CALLS_PER_SECRET, true);
    int refCount;
  }

  /** The timeout applies to each call, and separately to its wait for a permit. */
  public SecretPlugins(Supplier<List<EnginePlugin>> managedPlugins, Duration timeout) {
    this(new PluginLookup(managedPlugins, Path.of("/")), timeout);
  }

  SecretPlugins(PluginLookup lookup, Duration timeout) {
    this.lookup = lookup;
    this.timeout = timeout;
  }

  @Override
  public CompletableFuture<Optional<Failure>> checkEnabled(String driver) {
    return SecretPlugins.<Optional<Failure>>runOnNewThread(
            found -> found.complete(lookupFailure(driver)))
        .completeOnTimeout(
            Optional.of(
                new Failure("cannot be looked up: the engine did not answer in " + timeoutText())),
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private Optional<Failure> lookupFailure(String driver) {
    try {
      var _ = lookup.secretProvider(driver);
      return Optional.empty();
    } catch (PluginException e) {
      return Optional.of(new Failure(e.message()));
    }
  }

  @Override
  public CompletableFuture<SecretAnswer> getSecret(String driver, SecretRequest request) {
    return runOnNewThread(result -> callWithPermit(driver, request, result));
  }

  @SuppressWarnings("Interruption") // The interrupt closes the connection of an aborted call.
  private static <T> CompletableFuture<T> runOnNewThread(Consumer<CompletableFuture<T>> work) {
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

  private void callWithPermit(
      String driver, SecretRequest request, CompletableFuture<SecretAnswer> result) {
    String key = driver + " " + request.secretName();
    Semaphore permits = retainLimiter(key);
    try {
      if (!permits.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        result.complete(new Failure("is still busy with other tasks after " + timeoutText()));
        return;
      }
      try {
        var _ =
            result.completeOnTimeout(
                new Failure("did not answer in " + timeoutText()),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        result.complete(call(driver, request));
      } finally {
        permits.release();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      releaseLimiter(key);
      // No effect unless an exception was thrown.
      result.complete(new Failure("could not be called"));
    }
  }

  private SecretAnswer call(String driver, SecretRequest request) {
    try {
      PluginLookup.PluginAddress plugin = lookup.secretProvider(driver);
      try (PluginConnection connection = new PluginConnection(plugin.address())) {
        if (plugin.legacy()) { // not managed by the engine, so ask what it implements
          SecretProviderJson.requireProvider(connection.post("/Plugin.Activate", new byte[0]));
        }
        return SecretProviderJson.parseValue(
            connection.post("/SecretProvider.GetSecret", SecretProviderJson.encode(request)));
      }
    } catch (PluginException e) {
      return new Failure(e.message());
    }
  }

  private String timeoutText() {
    long millis = timeout.toMillis();
    return millis % 1000 == 0 ? millis / 1000 + " s" : millis + " ms";
  }

  private synchronized Semaphore retainLimiter(String key) {
    CallLimiter limiter = limiters.computeIfAbsent(key, _ -> new CallLimiter());
    limiter.refCount++;
    return limiter.permits;
  }

  private synchronized void releaseLimiter(String key) {
    CallLimiter limiter = limiters.get(key);
    if (limiter != null && --limiter.refCount == 0) {
      limiters.remove(key);
    }
  }
}
