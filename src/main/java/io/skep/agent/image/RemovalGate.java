package io.skep.agent.image;

import io.skep.agent.engine.EngineException;
import io.skep.model.image.LocalImage;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a race between removing an image and starting a task that uses it.
 *
 * <p>A removal calls {@link #beginRemoval}, asks the leader whether the image is needed, and then
 * calls {@link #claimUnlessRequested}. A task that arrived before the first step is known to the
 * leader. A task that arrives before the claim makes the claim fail. A later task waits for the
 * removal, and then pulls the image again. Thread-safe, for one removal at a time.
 */
final class RemovalGate {
  private @Nullable LocalImage candidate;
  private boolean useRequested;
  private boolean claimed;
  private long claimCount;

  synchronized void beginRemoval(LocalImage next) {
    candidate = next;
    useRequested = false;
  }

  /** Claims the image for removal; false if a task has requested it since the removal began. */
  synchronized boolean claimUnlessRequested() {
    claimed = !useRequested;
    claimCount += claimed ? 1 : 0;
    return claimed;
  }

  synchronized void endRemoval() {
    candidate = null;
    claimed = false;
    notifyAll();
  }

  /** Announces that a task is about to use an image; waits if that image is being removed. */
  synchronized void requestUse(String reference) {
    while (claimed && isCandidate(reference)) {
      awaitChange();
    }
    useRequested |= isCandidate(reference);
  }

  /** Waits for any running removal, and returns the number of removals so far. */
  synchronized long awaitAndCountRemovals() {
    long seen = claimCount;
    while (claimed && claimCount == seen) {
      awaitChange();
    }
    return seen;
  }

  private boolean isCandidate(String reference) {
    return candidate != null && candidate.matchesReference(reference);
  }

  @SuppressWarnings("WaitNotInLoop") // The callers loop.
  private void awaitChange() {
    try {
      wait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("interrupted while an image is removed", e);
    }
  }
}
