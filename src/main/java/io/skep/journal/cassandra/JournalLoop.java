package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.journal.WriteFencedException;
import io.skep.journal.WriteTooLargeException;
import io.skep.raft.LeadershipSignals;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Cassandra journal's thread. It reads the log while another manager is the leader, and writes
 * it while this one is.
 *
 * <p>Steps run one after the other. A step that fails because Cassandra does not respond is
 * repeated until it succeeds or this manager is no longer the leader. So the result of each step is
 * known before the next one starts.
 */
final class JournalLoop implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalLoop.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<Connection> connect;
  private final CassandraConfig config;
  private final LogTail tail;
  private final CassandraEventLog log;
  private final Witness witness;
  private final WriteQueue queue;
  private final LeadershipSignals leadership;
  private final Outage outage;
  private final InstantSource clock;
  private final Thread thread;

  private @Nullable Connection connection;
  private @Nullable Batch batch;
  private long openTerm;
  private Election openedFor = Election.NONE;
  private Election fencedFor = Election.NONE;
  private long lastCheck;
  private boolean ownSwarm;

  /** Whether the next batch was already waiting when the last one was committed. */
  private boolean hasWaited;

  private volatile Election elected = Election.NONE;
  private volatile boolean closed;
  private volatile CompletableFuture<Void> led = new CompletableFuture<>();

  JournalLoop(
      Supplier<Connection> connect,
      CassandraConfig config,
      LogTail tail,
      CassandraEventLog log,
      Witness witness,
      LeadershipSignals leadership,
      InstantSource clock) {
    this.connect = connect;
    this.config = config;
    this.tail = tail;
    this.log = log;
    this.witness = witness;
    this.leadership = leadership;
    this.clock = clock;
    this.queue = new WriteQueue(config.waitingBytes(), this::wake);
    this.outage = new Outage(config.holdFor());
    this.thread = Thread.ofPlatform().daemon().name("skep-cassandra").unstarted(this);
  }

  /** The collaborators that exist only after the first connection to Cassandra. */
  record Connection(Tables tables, LogTakeover takeOver, Committer committer) {}

  /**
   * The means to detect that Cassandra has lost events.
   *
   * @param hearing how long the other managers need after an outage to report a loss
   */
  record Witness(LocalTail local, LogGuard guard, Supplier<Duration> hearing) {}

  void start() {
    thread.start();
  }

  /** Called when this manager has won an election. */
  void elected(Election won) {
    elected = won;
    wake();
  }

  /** Called when another manager may have become the leader. */
  void deposed() {
    elected = Election.NONE;
    if (led.isDone()) {
      led = new CompletableFuture<>();
    }
    leadership.lost();
    wake();
  }

  /** Completes when this manager is the leader and knows all acknowledged events. */
  CompletableFuture<Void> led() {
    return led;
  }

  /** Whether this manager has taken over the log after winning the election for this Raft term. */
  boolean writesFor(long term) {
    return elected.term() == term && leadership.isReady();
  }

  void offer(Append append) {
    queue.offer(append);
  }

  @Nullable JournalUnavailableException unavailable() {
    return outage.refusal();
  }

  void close() {
    closed = true;
    var why = new JournalUnavailableException(Reason.CLOSED, "the journal is closed");
    outage.end(why);
    queue.refuse(why);
    wake();
    try {
      // The current step may be waiting for actors that have already stopped.
      if (!thread.join(Duration.ofSeconds(1))) {
        thread.interrupt();
        thread.join(TimeUnit.SECONDS.toMillis(9));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work() {
    while (!closed) {
      try {
        step();
        answered();
      } catch (WriteFencedException e) {
        fenced(e);
      } catch (EventsLostException e) {
        lost(e);
      } catch (DriverException | AnotherSwarmException e) {
        failed(e);
      } catch (IllegalStateException e) {
        // The driver throws this if the session is closed during a request, at shutdown.
        failed(e);
      }
    }
  }

  @Override
  public void run() {
    try {
      work();
    } finally {
      var why =
          closed
              ? new JournalUnavailableException(Reason.CLOSED, "the journal is closed")
              : new JournalUnavailableException(
                  Reason.IO_ERROR, "the journal's thread has failed: restart this manager");
      outage.end(why);
      queue.refuse(why);
      abandon(why);
      witness.local().close();
    }
  }

  private void step() {
    var open = connection;
    if (open == null) {
      connection = connect.get();
      return;
    }
    if (openTerm != 0 && !openedFor.equals(elected)) {
      stepDown(new WriteFencedException(openTerm));
    }
    if (!ownSwarm) {
      open.takeOver().requireOwnSwarm();
      ownSwarm = true;
    }
    witness.guard().check(open.tables());
    if (openTerm != 0) {
      write(open);
    } else if (elected.equals(Election.NONE) || othersMayReport()) {
      follow(open);
    } else {
      takeOver(open);
    }
  }

  /** Whether to delay a takeover, so that a manager that has seen more events can report a loss. */
  private boolean othersMayReport() {
    return outage.sinceSilence().compareTo(witness.hearing().get()) < 0;
  }

  private void follow(Connection open) {
    var rows = tail.follow(open.tables());
    if (rows.isEmpty()) {
      LockSupport.parkNanos(this, config.poll().toNanos());
    } else {
      publish(rows);
    }
  }

  private void takeOver(Connection open) {
    var now = elected;
    if (now.equals(Election.NONE)) {
      return;
    }
    openTerm = open.takeOver().open(now, clock.instant(), this::publish);
    openedFor = now;
    lastCheck = System.nanoTime();
    // Writers of the new term start only after it has been announced, so the waiting writes are
    // from an earlier term.
    queue.fail(new WriteFencedException(openTerm));
    if (elected.equals(now)) {
      led.complete(null);
      leadership.opened(openTerm);
    }
  }

  private void write(Connection open) {
    if (batch == null) {
      var appends = queue.take();
      batch = appends.isEmpty() ? null : new Batch(appends, openTerm, tail.last() + 1);
    }
    var next = batch;
    if (next != null) {
      boolean backToBack = hasWaited;
      hasWaited = false;
      try {
        open.committer().commit(next, openTerm, backToBack, this::committed);
      } catch (WriteTooLargeException e) {
        next.fail(e);
      }
      batch = null;
      lastCheck = System.nanoTime();
    } else if (System.nanoTime() - lastCheck >= CHECK_NANOS) {
      open.takeOver().requireOpen(openTerm);
      lastCheck = System.nanoTime();
    } else if (queue.isEmpty()) {
      LockSupport.parkNanos(this, CHECK_NANOS);
    }
  }

  private void committed(List<LogRow> rows) {
    hasWaited = !queue.isEmpty();
    publish(tail.advance(rows));
  }

  private void publish(List<LogRow> rows) {
    witness.local().add(rows);
    log.committed(rows);
    // Track the newest term, because agents trust the manager that names the highest.
    rows.forEach(row -> leadership.seen(row.term()));
  }

  /** An unconfirmed loss is verified before it is announced, to learn its extent. */
  private void lost(EventsLostException why) {
    if (why.isConfirmed()) {
      failed(why);
      LockSupport.parkNanos(this, CHECK_NANOS);
    } else {
      witness.guard().noticed(why.loss());
      LockSupport.parkNanos(this, RETRY_NANOS / 10);
    }
  }

  private void answered() {
    if (outage.isOver()) {
      LOG.info("{} takes writes again", config.place());
      queue.accept();
    }
  }

  private void failed(RuntimeException why) {
    if (closed) {
      return;
    }
    witness.guard().doubt();
    var refusal = outage.failed(config.place(), why);
    if (refusal != null) {
      queue.refuse(refusal);
      if (batch != null) {
        // The batch is still retried, but its writers need not wait for the result.
        batch.fail(refusal);
      }
    }
    LockSupport.parkNanos(this, RETRY_NANOS);
  }

  /** Another manager has taken over the log. This manager's Raft member may not know that yet. */
  private void fenced(WriteFencedException why) {
    if (!fencedFor.equals(elected)) {
      fencedFor = elected;
      LOG.warn("another manager has taken over the journal: {}", why.getMessage());
    }
    stepDown(why);
    witness.guard().doubt();
    LockSupport.parkNanos(this, RETRY_NANOS);
  }

  /** Gives up leadership. Needed even if Raft has already reported losing it between two steps. */
  private void stepDown(WriteFencedException why) {
    if (led.isDone()) {
      led = new CompletableFuture<>();
    }
    leadership.lost();
    abandon(why);
  }

  private void abandon(RuntimeException why) {
    openTerm = 0;
    hasWaited = false;
    openedFor = Election.NONE;
    var left = batch;
    batch = null;
    if (left != null) {
      left.fail(why);
    }
    queue.fail(why);
  }

  private void wake() {
    LockSupport.unpark(thread);
  }
}
