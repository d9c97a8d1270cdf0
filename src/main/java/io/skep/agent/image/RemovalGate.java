package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import io.skep.model.image.LocalImage;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a race between removing an image and starting a task that uses it.
 *
 * <p>A removal calls {@link #open}, asks the leader whether the image is needed, and then calls
 * {@link #claim}. A task that arrived before the first step is known to the leader. A task that
 * arrives before the claim makes the claim fail. A later task waits for the removal, and then pulls
 * the image again. Thread-safe, for one removal at a time.
 */
final class RemovalGate {
  private @Nullable LocalImage image;
  private boolean wanted;
  private boolean claimed;
  private long claims;

  synchronized void open(LocalImage next) {
    image = next;
    wanted = false;
  }

  /** Claims the image for removal; returns false if a task has requested it since {@link #open}. */
  synchronized boolean claim() {
    claimed = !wanted;
    claims += claimed ? 1 : 0;
    return claimed;
  }

  synchronized void close() {
    image = null;
    claimed = false;
    notifyAll();
  }

  /** Announces that a task is about to use an image; waits if that image is being removed. */
  synchronized void want(String reference) {
    while (claimed && concerns(reference)) {
      pause();
    }
    wanted |= concerns(reference);
  }

  /** Waits for any running removal, and returns the number of removals so far. */
  synchronized long settled() {
    long seen = claims;
    while (claimed && claims == seen) {
      pause();
    }
    return seen;
  }

  private boolean concerns(String reference) {
    return image != null && image.answersTo(reference);
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void pause() {
    try {
      wait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("given up while an image is removed", e);
    }
  }
}
