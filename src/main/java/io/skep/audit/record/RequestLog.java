package io.skep.audit.record;

import io.skep.audit.record.RecordDelivery.Undelivered;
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
  public static final long MOST_BYTES = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(RequestLog.class);
  private static final int BATCH = 50;
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration RETRY_HELD = Duration.ofSeconds(5);
  private static final Duration STUCK = Duration.ofMinutes(1);

  private final Path folder;
  private final Supplier<Optional<NodeId>> member;
  private final RecordDelivery delivery;
  private final InstantSource clock;
  private final long mostBytes;
  private final Semaphore urged = new Semaphore(0);

  private Optional<NodeId> node = Optional.empty();
  private @Nullable Spool spool;
  private Repeats repeats = new Repeats();
  private @Nullable Thread courier;
  private boolean counting;
  private boolean closed;
  private @Nullable Undelivered failure;
  private Instant failingSince = Instant.MAX;
  private long attemptsBegun;
  private long lastFailedAttempt;
  private long delivered;

  /** A running request whose record is on disk, still without its outcome. */
  public interface Begun {
    /** Completes the record, or drops it if none is given. */
    void end(Optional<RequestRecord> record);
  }

  /**
   * Creates the log of a daemon.
   *
   * @param folder the data directory of the node's current swarm
   * @param member returns the node's ID while it is in a swarm, even a locked one
   */
  public RequestLog(
      Path folder,
      Supplier<Optional<NodeId>> member,
      RecordDelivery delivery,
      InstantSource clock,
      long mostBytes) {
    this.folder = folder;
    this.member = member;
    this.delivery = delivery;
    this.clock = clock;
    this.mostBytes = mostBytes;
  }

  public boolean isRecording() {
    return member.get().isPresent();
  }

  private Optional<Spool> spool() {
    Optional<NodeId> now = member.get();
    if (!now.equals(node)) {
      if (spool != null && spool.waiting() > 0) {
        LOG.warn("{} records of requests never reached the swarm that was left", spool.waiting());
      }
      node = now;
      spool =
          now.map(id -> new Spool(folder.resolve("requests-" + id.value() + ".jsonl"), mostBytes))
              .orElse(null);
      repeats = new Repeats();
      failure = null;
    }
    return Optional.ofNullable(spool);
  }

  /** Stores the record of a request before the request is executed. */
  public synchronized Begun begin(RequestRecord record) {
    Spool its = closed ? null : spool().orElse(null);
    if (its == null || !its.begin(record)) {
      resume();
      return outcome -> {};
    }
    return outcome -> end(its, record, outcome);
  }

  private synchronized void end(Spool its, RequestRecord begun, Optional<RequestRecord> outcome) {
    if (!closed && spool().filter(its::equals).isPresent()) {
      outcome.ifPresentOrElse(its::end, () -> its.remove(List.of(begun)));
      resume();
    }
  }

  /** Records a request whose outcome is known. */
  public synchronized void add(RequestRecord record) {
    begin(record).end(Optional.of(record));
  }

  /** Like {@link #add}, for polled requests: repeats with the same key share a record. */
  public synchronized void addFolded(String key, RequestRecord record) {
    if (spool().isEmpty()) {
      return;
    }
    repeats.due(clock.instant()).forEach(this::add);
    if (repeats.admits(key, record, clock.instant())) {
      add(record);
    }
    countLater();
  }

  private void countLater() {
    if (!counting && !closed && repeats.hasFolded()) {
      counting = true;
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Thread::startVirtualThread)
          .execute(this::count);
    }
  }

  private synchronized void count() {
    counting = false;
    repeats.due(clock.instant()).forEach(this::add);
    countLater();
  }

  /** Starts sending the pending records, such as those from before a restart. */
  public synchronized void resume() {
    if (courier == null && !closed && waiting() > 0) {
      courier = Thread.ofVirtual().name("records").start(this::deliver);
    }
  }

  private int waiting() {
    return spool().map(Spool::waiting).orElse(0);
  }

  private record Batch(Spool from, List<RequestRecord> records) {}

  private void deliver() {
    try {
      for (Batch batch = next(); batch != null; batch = next()) {
        try {
          delivery.send(batch.records());
          sent(batch);
        } catch (RuntimeException e) {
          Undelivered why =
              e instanceof Undelivered known ? known : new Undelivered(e.toString(), false);
          failed(why);
          var _ =
              urged.tryAcquire(
                  (why.isHeld() ? RETRY_HELD : RETRY).toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("the records that wait are sent after the next start");
    }
  }

  private synchronized @Nullable Batch next() {
    Spool its = closed ? null : spool().orElse(null);
    if (its == null || its.waiting() == 0) {
      courier = null;
      notifyAll();
      return null;
    }
    urged.drainPermits();
    attemptsBegun++;
    return new Batch(its, its.next(BATCH));
  }

  private synchronized void sent(Batch batch) {
    if (!closed && spool().filter(batch.from()::equals).isPresent()) {
      batch.from().remove(batch.records());
    }
    delivered += batch.records().size();
    failure = null;
    notifyAll();
  }

  private synchronized void failed(Undelivered why) {
    if (failure == null || failure.isHeld()) {
      failingSince = clock.instant();
    }
    LOG.debug("records of requests are not delivered: {}", why.getMessage());
    failure = why;
    lastFailedAttempt = attemptsBegun;
    notifyAll();
  }

  /** Waits until the pending records are in the log, a new attempt fails, or time runs out. */
  public synchronized void awaitDelivery(Duration limit) {
    long wanted = delivered + waiting();
    long before = attemptsBegun;
    long end = System.nanoTime() + limit.toNanos();
    try {
      while (delivered < wanted
          && courier != null
          && lastFailedAttempt <= before
          && end - System.nanoTime() > 0) {
        urged.release();
        TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the problem for {@code skep health}; empty if records are stored and sent. */
  public synchronized Optional<String> trouble() {
    Spool its = spool().orElse(null);
    if (its == null) {
      return Optional.empty();
    }
    boolean stuck =
        failure != null
            && (its.isFull()
                || (!failure.isHeld() && !clock.instant().isBefore(failingSince.plus(STUCK))));
    if (stuck && failure != null) {
      return Optional.of(
          "%s records of requests to this node are not in the swarm's log yet%s: %s."
              .formatted(
                  its.waiting(),
                  its.isFull() ? ", and further requests are only counted" : "",
                  failure.getMessage()));
    }
    return its.broken()
        .map(why -> "Records of requests would be lost in a crash, as they are not stored: " + why);
  }

  /** Stores the counts of aggregated requests, and stops sending. */
  @Override
  public synchronized void close() {
    repeats.due(clock.instant().plus(Repeats.PERIOD)).forEach(this::add);
    closed = true;
    if (courier != null) {
      courier.interrupt();
    }
  }
}
