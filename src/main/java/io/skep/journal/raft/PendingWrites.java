package io.skep.journal.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The writes that await a Raft entry or a retry, in submission order. Not thread-safe. */
final class PendingWrites {
  private final ArrayDeque<PendingWrite> queue = new ArrayDeque<>();
  private final List<PendingWrite> retries = new ArrayList<>();
  private long queuedBytes;

  void add(PendingWrite write) {
    queue.add(write);
    queuedBytes += write.encodedOperation().length;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** The size of the queued writes, without those that await a retry. */
  long bytes() {
    return queuedBytes;
  }

  /** Removes and returns the first writes: as many as fit into an entry, but at least one. */
  List<PendingWrite> pollBatch(int maxEntryBytes) {
    var batch = new ArrayList<PendingWrite>();
    int size = 0;
    for (var next = queue.peek();
        next != null && (batch.isEmpty() || size + next.encodedOperation().length <= maxEntryBytes);
        next = queue.peek()) {
      batch.add(queue.remove());
      size += next.encodedOperation().length;
    }
    queuedBytes -= size;
    return batch;
  }

  void addRetry(PendingWrite write) {
    retries.add(write);
  }

  boolean hasRetries() {
    return !retries.isEmpty();
  }

  /** Whether a write that was submitted before this one must be retried. */
  boolean hasEarlierRetry(PendingWrite write) {
    return retries.stream().anyMatch(earlier -> earlier.order() < write.order());
  }

  /** Moves the writes to retry back to the front of the queue, in their original order. */
  void requeueRetries() {
    retries.sort(Comparator.comparingLong(PendingWrite::order).reversed());
    for (var write : retries) {
      queue.addFirst(write);
      queuedBytes += write.encodedOperation().length;
    }
    retries.clear();
  }

  List<PendingWrite> removeMatching(Predicate<PendingWrite> filter) {
    var removed = queue.stream().filter(filter).toList();
    queue.removeAll(removed);
    removed.forEach(write -> queuedBytes -= write.encodedOperation().length);
    return removed;
  }

  Stream<PendingWrite> all() {
    return Stream.concat(retries.stream(), queue.stream());
  }

  List<PendingWrite> drain() {
    var all = new ArrayList<>(retries);
    all.addAll(queue);
    retries.clear();
    queue.clear();
    queuedBytes = 0;
    return all;
  }
}
