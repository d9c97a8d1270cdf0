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
  private final List<PendingWrite> unanswered = new ArrayList<>();
  private long queuedBytes;

  void add(PendingWrite write) {
    queue.add(write);
    queuedBytes += write.bytes().length;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  /** The size of the queued writes, without those that await a retry. */
  long bytes() {
    return queuedBytes;
  }

  /** Removes and returns the first writes: as many as fit into an entry, but at least one. */
  List<PendingWrite> next(int entryBytes) {
    var batch = new ArrayList<PendingWrite>();
    int size = 0;
    for (var next = queue.peek();
        next != null && (batch.isEmpty() || size + next.bytes().length <= entryBytes);
        next = queue.peek()) {
      batch.add(queue.remove());
      size += next.bytes().length;
    }
    queuedBytes -= size;
    return batch;
  }

  void unanswered(PendingWrite write) {
    unanswered.add(write);
  }

  boolean hasUnanswered() {
    return !unanswered.isEmpty();
  }

  /** Whether a write that was submitted before this one must be retried. */
  boolean isBehindUnanswered(PendingWrite write) {
    return unanswered.stream().anyMatch(earlier -> earlier.order() < write.order());
  }

  /** Moves the writes to retry back to the front of the queue, in their original order. */
  void requeueUnanswered() {
    unanswered.sort(Comparator.comparingLong(PendingWrite::order).reversed());
    for (var write : unanswered) {
      queue.addFirst(write);
      queuedBytes += write.bytes().length;
    }
    unanswered.clear();
  }

  List<PendingWrite> take(Predicate<PendingWrite> which) {
    var taken = queue.stream().filter(which).toList();
    queue.removeAll(taken);
    taken.forEach(write -> queuedBytes -= write.bytes().length);
    return taken;
  }

  Stream<PendingWrite> all() {
    return Stream.concat(unanswered.stream(), queue.stream());
  }

  /** Removes and returns all writes. */
  List<PendingWrite> drain() {
    var all = new ArrayList<>(unanswered);
    all.addAll(queue);
    unanswered.clear();
    queue.clear();
    queuedBytes = 0;
    return all;
  }
}
