package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import io.skep.model.image.LocalImage;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the removal of an image apart from the tasks that start with it.
 *
 * <p>A removal opens the gate, asks the leader, and then claims the image. A task that came before
 * the opening is known to the leader. One that comes before the claim makes the claim fail. One
 * that comes later waits for the removal, misses the image and pulls it. Thread-safe, for one
 * removal at a time.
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

  /** Returns whether the image may be removed, as no task has asked for it since the opening. */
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

  /** Announces that a task is about to rely on an image; waits if that is being removed. */
  synchronized void want(String reference) {
    while (claimed && concerns(reference)) {
      pause();
    }
    wanted |= concerns(reference);
  }

  /** Waits for a removal that is under way, and returns how many there have been. */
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
