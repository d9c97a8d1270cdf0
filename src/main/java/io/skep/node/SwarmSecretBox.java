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
 * Encrypts ("seals") and decrypts secrets, configs and the secrets of webhooks. Each has its own
 * key, which every manager destroys when the event log says that the object was removed.
 */
public final class SwarmSecretBox implements SecretBox, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmSecretBox.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** Each save rewrites the whole key file, so the next one waits this many times its duration. */
  private static final int SAVE_DELAY_FACTOR = 9;

  private final SecretCipher secretCipher;
  private final PayloadKeys keys;

  /** How many keys of removed objects may still be on disk. */
  private final AtomicInteger pendingKeys = new AtomicInteger();

  private final ScheduledThreadPoolExecutor shredder =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofVirtual().name("shredder").factory(), new ThreadPoolExecutor.DiscardPolicy());

  // Only the thread of the shredder, which destroys the keys, uses these.
  private int unsavedKeys;
  private long nextSaveNanos = System.nanoTime();

  public SwarmSecretBox(SecretCipher secretCipher, PayloadKeys keys) {
    this.secretCipher = secretCipher;
    this.keys = keys;
    shredder.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  @Override
  public Sealed seal(String text) { // with the swarm's key, not an object's own
    return secretCipher.encrypt(text);
  }

  @Override
  public String decrypt(Sealed sealed) {
    return secretCipher.decrypt(sealed);
  }

  @Override
  public SealedBytes sealPayload(String objectId, byte[] payload) {
    return keys.seal(objectId, payload);
  }

  @Override
  public Optional<byte[]> decryptPayload(String objectId, SealedBytes sealed) {
    return keys.open(objectId, sealed);
  }

  /** Destroys the keys of objects removed by these events, on a separate thread. */
  public void destroyRemovedKeys(List<LoggedEvent> events) {
    List<String> removed =
        events.stream().flatMap(DestroyedKeys::removedObjects).distinct().toList();
    if (!removed.isEmpty()) {
      pendingKeys.addAndGet(removed.size());
      shredder.execute(() -> destroyAndScheduleSave(removed));
    }
  }

  /** Whether the keys of all objects removed so far are destroyed. */
  public boolean areRemovedKeysDestroyed() {
    return pendingKeys.get() == 0;
  }

  private void destroyAndScheduleSave(List<String> removed) {
    keys.destroyInMemory(removed);
    if (unsavedKeys == 0) {
      var _ =
          shredder.schedule(this::save, nextSaveNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    unsavedKeys += removed.size();
  }

  private void save() {
    long startNanos = System.nanoTime();
    try {
      keys.flush();
      pendingKeys.addAndGet(-unsavedKeys);
      unsavedKeys = 0;
      long now = System.nanoTime();
      nextSaveNanos =
          now + Math.min(SAVE_DELAY_FACTOR * (now - startNanos), TimeUnit.MINUTES.toNanos(1));
    } catch (IOException e) {
      LOG.error("keys of removed objects are still on disk; retrying: {}", e.toString());
      var _ = shredder.schedule(this::save, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /** Waits briefly for keys that are being destroyed; the rest are destroyed at the next start. */
  @Override
  public void close() {
    shredder.execute(this::save);
    shredder.shutdown();
    try {
      if (!shredder.awaitTermination(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS)) {
        shredder.shutdownNow();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
