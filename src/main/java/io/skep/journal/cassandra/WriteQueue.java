package io.skep.journal.cassandra;

import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bounded queue of waiting writes. Refuses new ones at once while the journal is unavailable. */
final class WriteQueue {
  private static final int MAX_BATCH_EVENTS = 256;
  private static final int MAX_BATCH_BYTES = 1 << 19;

  private final long maxBytes; // of all waiting writes together
  private final Runnable onAdded;
  private final ArrayDeque<Append> waiting = new ArrayDeque<>();
  private long bytes;
  private @Nullable JournalUnavailableException refusal;

  WriteQueue(long maxBytes, Runnable onAdded) {
    this.maxBytes = maxBytes;
    this.onAdded = onAdded;
  }

  void offer(Append append) {
    var refused = add(append);
    if (refused == null) {
      onAdded.run();
    } else {
      append.done().completeExceptionally(refused);
    }
  }

  private synchronized @Nullable JournalUnavailableException add(Append append) {
    if (refusal != null) {
      return refusal;
    }
    if (bytes + append.estimatedBytes() > maxBytes) {
      return new JournalUnavailableException(
          Reason.OVERLOADED, bytes + " bytes wait to be written (expected: <= " + maxBytes + ")");
    }
    waiting.add(append);
    bytes += append.estimatedBytes();
    return null;
  }

  /** Removes the writes for the next batch: at least one, unless the queue is empty. */
  synchronized List<Append> takeBatch() {
    var taken = new ArrayList<Append>();
    int events = 0;
    int size = 0;
    for (var next = waiting.peek(); next != null; next = waiting.peek()) {
      events += next.events().size();
      size += next.estimatedBytes();
      if (!taken.isEmpty() && (events > MAX_BATCH_EVENTS || size > MAX_BATCH_BYTES)) {
        break;
      }
      taken.add(waiting.remove());
      bytes -= next.estimatedBytes();
    }
    return taken;
  }

  synchronized boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Fails all waiting writes and, until {@link #resume}, all new ones. */
  void refuse(JournalUnavailableException cause) {
    synchronized (this) {
      refusal = cause;
    }
    failAll(cause);
  }

  synchronized void resume() {
    refusal = null;
  }

  void failAll(RuntimeException cause) {
    List<Append> failed;
    synchronized (this) {
      failed = List.copyOf(waiting);
      waiting.clear();
      bytes = 0;
    }
    failed.forEach(append -> append.done().completeExceptionally(cause));
  }
}
