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
 * Replicates the stored output of failed tasks to the other managers, for the duration of one
 * leader term. It compares the copies once, and then forwards each change. Each other manager gets
 * its own thread, so that an unreachable one delays no other. Thread-safe.
 */
final class OutputCopies {
  private static final Logger LOG = LoggerFactory.getLogger(OutputCopies.class);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /** How long to wait for the remaining managers once a majority has a change. */
  private static final Duration FOR_ALL = Duration.ofSeconds(3);

  /** The state of another manager's copy. Guarded by the enclosing object. */
  private static final class Copy {
    final String address;

    /** The services whose output may differ, each with the number of its latest change. */
    final Map<ServiceId, Long> behind = new HashMap<>();

    /** Whether the copy's content from before this term has been merged into the leader's. */
    boolean learned;

    boolean dropped;

    Copy(String address) {
      this.address = address;
    }

    boolean has(ServiceId service) {
      return learned && !behind.containsKey(service);
    }
  }

  private final OutputStore store;
  private final OtherManagers others;
  private final Map<NodeId, Copy> copies = new HashMap<>();
  private long changes;
  private boolean ended;

  OutputCopies(OutputStore store, OtherManagers others) {
    this.store = store;
    this.others = others;
  }

  /** Sets the other managers, with the addresses of their control ports. */
  synchronized void among(Map<NodeId, String> managers) {
    copies.forEach((node, copy) -> copy.dropped = !copy.address.equals(managers.get(node)));
    copies.values().removeIf(copy -> copy.dropped);
    managers.forEach(
        (node, address) -> {
          if (!copies.containsKey(node)) {
            Copy copy = new Copy(address);
            copies.put(node, copy);
            Thread.ofVirtual().name("output-copy").start(() -> keep(copy));
          }
        });
    notifyAll();
  }

  /** Schedules the replication of a local change. */
  synchronized void changed(ServiceId service) {
    changes++;
    copies.values().forEach(copy -> copy.behind.put(service, changes));
    notifyAll();
  }

  /** Waits until a majority's copies are merged into the local one, which then has all removals. */
  synchronized boolean awaitLearned(Duration limit) {
    return await(limit, () -> isMajority(copies.values().stream().filter(copy -> copy.learned)));
  }

  /**
   * Waits until a majority has the local output of a service, and then briefly for the others.
   *
   * @return the managers that do not have it; empty if no majority is reached in time
   */
  synchronized Optional<List<NodeId>> awaitSpread(ServiceId service, Duration limit) {
    if (!await(limit, () -> isMajority(copies.values().stream().filter(it -> it.has(service))))) {
      return Optional.empty();
    }
    var _ = await(FOR_ALL, () -> lacking(service).isEmpty());
    return Optional.of(lacking(service));
  }

  synchronized void end() {
    ended = true;
    notifyAll();
  }

  private List<NodeId> lacking(ServiceId service) {
    return copies.entrySet().stream()
        .filter(each -> !each.getValue().has(service))
        .map(Map.Entry::getKey)
        .toList();
  }

  private boolean isMajority(Stream<Copy> withThisOne) {
    return 2 * (withThisOne.count() + 1) > copies.size() + 1;
  }

  private void keep(Copy copy) {
    boolean compared = false;
    while (!isOver(copy)) {
      try {
        if (!compared) {
          compare(copy);
          compared = true;
        }
        Map<ServiceId, Long> due = due(copy);
        due.forEach((service, change) -> exchange(copy, service, change));
        idle(copy);
      } catch (CompletionException | UncheckedIOException e) {
        LOG.debug("cannot exchange last output with {}: {}", copy.address, e.toString());
        compared = false; // The manager may come back with a different disk.
        var _ = await(RETRY, () -> copy.dropped);
      }
    }
  }

  private void compare(Copy copy) {
    Map<String, String> theirs = others.digests(copy.address).toCompletableFuture().join();
    Map<String, String> ours = store.digests();
    synchronized (this) {
      Stream.concat(theirs.keySet().stream(), ours.keySet().stream())
          .filter(service -> !Objects.equals(theirs.get(service), ours.get(service)))
          .forEach(service -> copy.behind.putIfAbsent(new ServiceId(service), 0L));
    }
  }

  private void exchange(Copy copy, ServiceId service, long change) {
    KeptOutput ours = store.read(service).orElse(null);
    if (ours != null && !isOver(copy)) {
      KeptOutput merged = others.merge(copy.address, ours).toCompletableFuture().join();
      if (store.change(service, now -> now.merge(merged))) {
        changed(service);
      }
    }
    synchronized (this) {
      copy.behind.remove(service, change);
      notifyAll();
    }
  }

  private synchronized Map<ServiceId, Long> due(Copy copy) {
    return Map.copyOf(copy.behind);
  }

  private synchronized void idle(Copy copy) {
    copy.learned = true;
    notifyAll();
    var _ = await(Duration.ofDays(1), () -> copy.dropped || !copy.behind.isEmpty());
  }

  private synchronized boolean isOver(Copy copy) {
    return ended || copy.dropped;
  }

  /** Waits for a condition. Returns false on a timeout, or if the term has ended. */
  private synchronized boolean await(Duration limit, BooleanSupplier condition) {
    long deadline = System.nanoTime() + limit.toNanos();
    try {
      while (!ended && !condition.getAsBoolean() && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !ended && condition.getAsBoolean();
  }
}
