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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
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

  private final SecretCipher secretCipher;
  private final PayloadKeys keys;
  private final List<String> condemned = new ArrayList<>();

  /** How many keys are still to be destroyed. */
  private final AtomicInteger left = new AtomicInteger();

  private final ScheduledExecutorService shredder =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("shredder").factory());

  public SwarmSecretBox(SecretCipher secretCipher, PayloadKeys keys) {
    this.secretCipher = secretCipher;
    this.keys = keys;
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
      synchronized (condemned) {
        condemned.addAll(gone);
      }
      shredder.execute(this::shred);
    }
  }

  /** Whether the keys of all objects removed so far are destroyed. */
  public boolean isSettled() {
    return left.get() == 0;
  }

  private void shred() {
    List<String> due;
    synchronized (condemned) {
      due = List.copyOf(condemned);
      condemned.clear();
    }
    try {
      keys.destroy(due);
      left.addAndGet(-due.size());
    } catch (IOException e) {
      LOG.error("keys of removed objects are still on disk; retrying: {}", e.toString());
      synchronized (condemned) {
        condemned.addAll(due);
      }
      var _ = shredder.schedule(this::shred, RETRY.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  /**
   * Waits briefly for keys that are being destroyed. The remaining ones are destroyed at the next
   * start.
   */
  @Override
  public void close() {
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
