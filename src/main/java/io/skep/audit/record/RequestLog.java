package io.skep.audit.record;

import io.skep.audit.record.RecordDelivery.DeliveryException;
import io.skep.model.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a node's audit records of API requests without waiting for a leader, spools them on disk,
 * and sends them to the swarm's event log in the order in which the requests ended. The sender
 * thread runs only while records are pending. Records nothing outside a swarm. Thread-safe.
 */
public final class RequestLog implements AutoCloseable {
  /** The total size of pending records, enough for about 20,000. */
  public static final long MAX_SPOOL_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);
  private static final int BATCH_SIZE = 50;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration UPGRADE_RETRY_DELAY = Duration.ofSeconds(5);
  private static final Duration STUCK_THRESHOLD = Duration.ofMinutes(1);

  private final Path directory; // the data directory of the node's current swarm
  private final Supplier<Optional<NodeId>> memberId;
  private final RecordDelivery delivery;
  private final InstantSource clock;
  private final long maxBytes;
  private final Semaphore retryNow = new Semaphore(0);

  private Optional<NodeId> node = Optional.empty();
  private @Nullable Spool spool;
  private RepeatAggregator repeats = new RepeatAggregator();
  private @Nullable Thread sender;
  private boolean flushScheduled;
  private boolean closed;
  private @Nullable DeliveryException failure;
  private Instant failingSince = Instant.MAX;
  private long attemptsBegun;
  private long lastFailedAttempt;
  private long delivered;

  /** A running request whose record is on disk, still without its outcome. */
  public interface OpenRequest {
    /** Completes the record, or drops it if none is given. */
    void end(Optional<RequestRecord> record);
  }

  /** {@code memberId} returns the node's ID while it is in a swarm, even a locked one. */
  public RequestLog(
      Path directory,
      Supplier<Optional<NodeId>> memberId,
      RecordDelivery delivery,
      InstantSource clock,
      long maxBytes) {
    this.directory = directory;
    this.memberId = memberId;
    this.delivery = delivery;
    this.clock = clock;
    this.maxBytes = maxBytes;
  }

  public boolean isRecording() {
    return memberId.get().isPresent();
  }

  private Optional<Spool> spool() {
    Optional<NodeId> currentId = memberId.get();
    if (!currentId.equals(node)) {
      if (spool != null && spool.pendingCount() > 0) {
        LOG.warn(
            "{} records of requests never reached the swarm that was left", spool.pendingCount());
      }
      node = currentId;
      spool =
          currentId
              .map(
                  id -> new Spool(directory.resolve("requests-" + id.value() + ".jsonl"), maxBytes))
              .orElse(null);
      repeats = new RepeatAggregator();
      failure = null;
    }
    return Optional.ofNullable(spool);
  }

  /** Stores the record of a request before the request is executed. */
  public synchronized OpenRequest begin(RequestRecord record) {
    Spool current = closed ? null : spool().orElse(null);
    if (current == null || !current.begin(record)) { // false if the spool is full
      startSender();
      return outcome -> {};
    }
    return outcome -> end(current, record, outcome);
  }

  private synchronized void end(
      Spool current, RequestRecord begun, Optional<RequestRecord> outcome) {
    if (!closed && spool().filter(current::equals).isPresent()) {
      outcome.ifPresentOrElse(current::end, () -> current.remove(List.of(begun)));
      startSender();
    }
  }

  public synchronized void add(RequestRecord record) {
    begin(record).end(Optional.of(record));
  }

  /** Like {@link #add}, for polled requests: frequent repeats of a key share one record. */
  public synchronized void addAggregated(String key, RequestRecord record) {
    if (spool().isEmpty()) {
      return;
    }
    repeats.closeExpired(clock.instant()).forEach(this::add);
    if (repeats.admit(key, record, clock.instant())) {
      add(record);
    }
    scheduleFlush();
  }

  private void scheduleFlush() {
    if (!flushScheduled && !closed && repeats.hasUnrecorded()) {
      flushScheduled = true;
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Thread::startVirtualThread)
          .execute(this::flushRepeats);
    }
  }

  private synchronized void flushRepeats() {
    flushScheduled = false;
    repeats.closeExpired(clock.instant()).forEach(this::add);
    scheduleFlush();
  }

  /** Starts sending the pending records, such as those from before a restart. */
  public synchronized void startSender() {
    if (sender == null && !closed && pendingCount() > 0) {
      sender = Thread.ofVirtual().name("records").start(this::deliver);
    }
  }

  private int pendingCount() {
    return spool().map(Spool::pendingCount).orElse(0);
  }

  private record Batch(Spool spool, List<RequestRecord> records) {}

  private void deliver() {
    try {
      for (Batch batch = nextBatch(); batch != null; batch = nextBatch()) {
        try {
          delivery.send(batch.records());
          onSent(batch);
        } catch (RuntimeException e) {
          DeliveryException why =
              e instanceof DeliveryException known
                  ? known
                  : new DeliveryException(e.toString(), false);
          onFailure(why);
          var _ =
              retryNow.tryAcquire(
                  (why.isAwaitingUpgrade() ? UPGRADE_RETRY_DELAY : RETRY_DELAY).toMillis(),
                  TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the records that wait are sent after the next start");
    }
  }

  private synchronized @Nullable Batch nextBatch() {
    Spool current = closed ? null : spool().orElse(null);
    if (current == null || current.pendingCount() == 0) {
      sender = null;
      notifyAll();
      return null;
    }
    retryNow.drainPermits();
    attemptsBegun++;
    return new Batch(current, current.next(BATCH_SIZE));
  }

  private synchronized void onSent(Batch batch) {
    if (!closed && spool().filter(batch.spool()::equals).isPresent()) {
      batch.spool().remove(batch.records());
    }
    delivered += batch.records().size();
    failure = null;
    notifyAll();
  }

  private synchronized void onFailure(DeliveryException why) {
    if (failure == null || failure.isAwaitingUpgrade()) {
      failingSince = clock.instant();
    }
    LOG.debug("records of requests are not delivered: {}", why.getMessage());
    failure = why;
    lastFailedAttempt = attemptsBegun;
    notifyAll();
  }

  /** Waits until the pending records are in the log, a new attempt fails, or time runs out. */
  public synchronized void awaitDelivery(Duration timeout) {
    long target = delivered + pendingCount();
    long attemptsBefore = attemptsBegun;
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (delivered < target
          && sender != null
          && lastFailedAttempt <= attemptsBefore
          && deadline - System.nanoTime() > 0) {
        retryNow.release();
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the problem for {@code skep health}; empty if records are stored and sent. */
  public synchronized Optional<String> problem() {
    Spool current = spool().orElse(null);
    if (current == null) {
      return Optional.empty();
    }
    // Waiting for the swarm's upgrade to finish is no problem until the spool is full.
    boolean stuck =
        failure != null
            && (current.isFull()
                || (!failure.isAwaitingUpgrade()
                    && !clock.instant().isBefore(failingSince.plus(STUCK_THRESHOLD))));
    if (stuck && failure != null) {
      return Optional.of(
          "%s records of requests to this node are not in the swarm's log yet%s: %s."
              .formatted(
                  current.pendingCount(),
                  current.isFull() ? ", and further requests are only counted" : "",
                  failure.getMessage()));
    }
    return current
        .ioError()
        .map(why -> "Records of requests would be lost in a crash, as they are not stored: " + why);
  }

  /** Stores the counts of aggregated requests, and stops sending. */
  @Override
  public synchronized void close() {
    repeats.closeExpired(clock.instant().plus(RepeatAggregator.PERIOD)).forEach(this::add);
    closed = true;
    if (sender != null) {
      sender.interrupt();
    }
  }
}
