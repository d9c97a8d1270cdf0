package io.skep.node;

import io.skep.ca.PayloadKeys;
import io.skep.ca.SecretCipher;
import io.skep.model.Sealed;
import io.skep.model.SealedBytes;
import io.skep.model.SecretBox;
import io.skep.state.DestroyedKeys;
import io.skep.state.LoggedEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encrypts and decrypts secrets, configs and the secrets of webhooks. When the log says that one
 * was removed, every manager destroys its key.
 */
public final class SwarmSecretBox implements SecretBox, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmSecretBox.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** Each save rewrites the whole key file, so the next one waits this many times its duration. */
  private static final int REST = 9;

  private final SecretCipher secretCipher;
  private final PayloadKeys keys;

  /** How many keys of removed objects may still be on disk. */
  private final AtomicInteger left = new AtomicInteger();

  private final ScheduledThreadPoolExecutor shredder =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofVirtual().name("shredder").factory(), new ThreadPoolExecutor.DiscardPolicy());

  // Only the shredder's thread uses these.
  private int unsaved;
  private long rested = System.nanoTime();

  public SwarmSecretBox(SecretCipher secretCipher, PayloadKeys keys) {
    this.secretCipher = secretCipher;
    this.keys = keys;
    shredder.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public Sealed seal(String text) {
    return secretCipher.seal(text);
  }

  @Override
  public String open(Sealed sealed) {
    return secretCipher.open(sealed);
  }

  @Override
  public SealedBytes sealPayload(String object, byte[] payload) {
    return keys.seal(object, payload);
  }

  @Override
  public Optional<byte[]> payload(String object, SealedBytes sealed) {
    return keys.open(object, sealed);
  }

  /** Destroys the keys of objects removed by these events, on a separate thread. */
  public void follow(List<LoggedEvent> events) {
    List<String> gone = events.stream().flatMap(DestroyedKeys::after).distinct().toList();
    if (!gone.isEmpty()) {
      left.addAndGet(gone.size());
      shredder.execute(() -> forget(gone));
    }
  }

  /** Whether the keys of all objects removed so far are destroyed. */
  public boolean isSettled() {
    return left.get() == 0;
  }

  private void forget(List<String> gone) {
    keys.forget(gone);
    if (unsaved == 0) {
      var _ = shredder.schedule(this::save, rested - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    unsaved += gone.size();
  }

  private void save() {
    long begun = System.nanoTime();
    try {
      keys.flush();
      left.addAndGet(-unsaved);
      unsaved = 0;
      long now = System.nanoTime();
      rested = now + Math.min(REST * (now - begun), TimeUnit.MINUTES.toNanos(1));
    } catch (IOException e) {
      LOG.error("keys of removed objects are still on disk; retrying: {}", e.toString());
      var _ = shredder.schedule(this::save, RETRY.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Waits briefly for keys that are being destroyed; the rest are destroyed at the next start. */
  @Override
  public void close() {
    shredder.execute(this::save);
    shredder.shutdown();
    try {
      if (!shredder.awaitTermination(RETRY.toMillis(), TimeUnit.MILLISECONDS)) {
        shredder.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
