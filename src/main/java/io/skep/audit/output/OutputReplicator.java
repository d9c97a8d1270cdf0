package io.skep.audit.output;

import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the stored logs of failed tasks (one {@link KeptOutput} per service) to the other
 * managers, during one leader term. It compares the copies once, then forwards each change. Each
 * manager gets its own thread, so that an unreachable one delays no other. Thread-safe.
 */
final class OutputReplicator {
  private static final Logger LOG = LoggerFactory.getLogger(OutputReplicator.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  /** How long to wait for the remaining managers once a majority has a change. */
  private static final Duration MINORITY_TIMEOUT = Duration.ofSeconds(3);

  /** The state of another manager's copy. Guarded by the enclosing object. */
  private static final class Copy {
    final String address;

    /** The services whose output may differ, each with the number of its latest change. */
    final Map<ServiceId, Long> outOfSync = new HashMap<>();

    /** Whether the copy's content from before this term has been merged into the leader's. */
    boolean merged;

    boolean dropped; // the manager was removed, or has a new address

    Copy(String address) {
      this.address = address;
    }

    boolean isInSync(ServiceId service) {
      return merged && !outOfSync.containsKey(service);
    }
  }

  private final OutputStore store;
  private final OtherManagers others;
  private final Map<NodeId, Copy> copies = new HashMap<>();
  private long changeCounter;
  private boolean stopped;

  OutputReplicator(OutputStore store, OtherManagers others) {
    this.store = store;
    this.others = others;
  }

  /** Sets the other managers, with the addresses of their control ports. */
  synchronized void setManagers(Map<NodeId, String> managers) {
    copies.forEach((node, copy) -> copy.dropped = !copy.address.equals(managers.get(node)));
    copies.values().removeIf(copy -> copy.dropped);
    managers.forEach(
        (node, address) -> {
          if (!copies.containsKey(node)) {
            Copy copy = new Copy(address);
            copies.put(node, copy);
            Thread.ofVirtual().name("output-copy").start(() -> replicate(copy));
          }
        });
    notifyAll();
  }

  synchronized void onLocalChange(ServiceId service) {
    changeCounter++;
    copies.values().forEach(copy -> copy.outOfSync.put(service, changeCounter));
    notifyAll();
  }

  /** Waits until a majority's copies are merged into the local one, so it misses no deletion. */
  synchronized boolean awaitMajorityMerged(Duration timeout) {
    return await(timeout, () -> isMajority(copies.values().stream().filter(copy -> copy.merged)));
  }

  /**
   * Waits until a majority has the local output of a service, and then briefly for the others.
   * Returns the managers that lack it; empty if no majority is reached in time.
   */
  synchronized Optional<List<NodeId>> awaitReplicated(ServiceId service, Duration timeout) {
    if (!await(
        timeout, () -> isMajority(copies.values().stream().filter(it -> it.isInSync(service))))) {
      return Optional.empty();
    }
    var _ = await(MINORITY_TIMEOUT, () -> outOfSyncManagers(service).isEmpty());
    return Optional.of(outOfSyncManagers(service));
  }

  synchronized void stop() {
    stopped = true;
    notifyAll();
  }

  private List<NodeId> outOfSyncManagers(ServiceId service) {
    return copies.entrySet().stream()
        .filter(each -> !each.getValue().isInSync(service))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isMajority(Stream<Copy> otherCopies) {
    return 2 * (otherCopies.count() + 1) > copies.size() + 1;
  }

  private void replicate(Copy copy) {
    boolean compared = false;
    while (!shouldStop(copy)) {
      try {
        if (!compared) {
          compare(copy);
          compared = true;
        }
        Map<ServiceId, Long> pending = pendingChanges(copy);
        pending.forEach((service, change) -> exchange(copy, service, change));
        awaitChanges(copy);
      } catch (CompletionException | UncheckedIOException e) {
        LOG.debug("cannot exchange last output with {}: {}", copy.address, e.toString());
        compared = false; // The manager may come back with a different disk.
        var _ = await(RETRY_DELAY, () -> copy.dropped);
      }
    }
  }

  private void compare(Copy copy) {
    Map<String, String> theirs = others.digests(copy.address).toCompletableFuture().join();
    Map<String, String> ours = store.digests();
    synchronized (this) {
      Stream.concat(theirs.keySet().stream(), ours.keySet().stream())
          .filter(service -> !Objects.equals(theirs.get(service), ours.get(service)))
          // 0: before any change
          .forEach(service -> copy.outOfSync.putIfAbsent(new ServiceId(service), 0L));
    }
  }

  private void exchange(Copy copy, ServiceId service, long change) {
    KeptOutput ours = store.read(service).orElse(null);
    if (ours != null && !shouldStop(copy)) {
      KeptOutput merged = others.merge(copy.address, ours).toCompletableFuture().join();
      if (store.update(service, current -> current.merge(merged))) {
        onLocalChange(service);
      }
    }
    synchronized (this) {
      copy.outOfSync.remove(service, change);
      notifyAll();
    }
  }

  private synchronized Map<ServiceId, Long> pendingChanges(Copy copy) {
    return Map.copyOf(copy.outOfSync);
  }

  private synchronized void awaitChanges(Copy copy) {
    copy.merged = true;
    notifyAll();
    var _ = await(Duration.ofDays(1), () -> copy.dropped || !copy.outOfSync.isEmpty());
  }

  private synchronized boolean shouldStop(Copy copy) {
    return stopped || copy.dropped;
  }

  /** Waits for a condition. Returns false on a timeout, or if the term has ended. */
  private synchronized boolean await(Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!stopped && !condition.getAsBoolean() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !stopped && condition.getAsBoolean();
  }
}
