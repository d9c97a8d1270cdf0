package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.JournalUnavailableException.Reason;
import io.skep.journal.WriteFencedException;
import io.skep.journal.WriteTooLargeException;
import io.skep.raft.LeadershipNotifier;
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
 * it while this one is. A new leader takes over the log by opening a new term in Cassandra, which
 * fences (locks out) earlier writers.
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
  private final CommitTracker commits;
  private final CassandraEventLog log;
  private final LossDetection lossDetection;
  private final WriteQueue queue;
  private final LeadershipNotifier leadership;
  private final Outage outage;
  private final InstantSource clock;
  private final Thread thread;

  private @Nullable Connection connection;
  private @Nullable Batch batch;
  private long openTerm; // the term in which this manager writes the log; 0 if none
  private Election openTermElection = Election.NONE;
  private Election fencedElection = Election.NONE; // last election with a fencing warning
  private long lastCheckNanos;
  private boolean keyspaceVerified;

  /** Whether a batch was waiting at the last commit; its commit may then skip a check for loss. */
  private boolean nextBatchWasQueued;

  private volatile Election elected = Election.NONE;
  private volatile boolean closed;
  private volatile CompletableFuture<Void> leading = new CompletableFuture<>();

  JournalLoop(
      Supplier<Connection> connect,
      CassandraConfig config,
      CommitTracker commits,
      CassandraEventLog log,
      LossDetection lossDetection,
      LeadershipNotifier leadership,
      InstantSource clock) {
    this.connect = connect;
    this.config = config;
    this.commits = commits;
    this.log = log;
    this.lossDetection = lossDetection;
    this.leadership = leadership;
    this.clock = clock;
    this.queue = new WriteQueue(config.maxQueuedBytes(), this::wake);
    this.outage = new Outage(config.holdTimeout());
    this.thread = Thread.ofPlatform().daemon().name("skep-cassandra").unstarted(this);
  }

  /** The collaborators that exist only after the first connection to Cassandra. */
  record Connection(Tables tables, LogTakeover takeover, Committer committer) {}

  /**
   * Detects that Cassandra has lost events: the guard compares Cassandra with the local tail, a
   * copy of the newest rows on this disk. Other managers need {@code reportWait} after an outage to
   * report a loss.
   */
  record LossDetection(LocalTail localTail, LogGuard guard, Supplier<Duration> reportWait) {}

  void start() {
    thread.start();
  }

  void onElected(Election won) {
    elected = won;
    wake();
  }

  /** Called when another manager may have become the leader. */
  void onDeposed() {
    elected = Election.NONE;
    if (leading.isDone()) {
      leading = new CompletableFuture<>();
    }
    leadership.loseLeadership();
    wake();
  }

  /** Completes when this manager is the leader and knows all acknowledged events. */
  CompletableFuture<Void> whenLeading() {
    return leading;
  }

  /** Whether this manager has taken over the log after winning the election for this Raft term. */
  boolean isWriterFor(long term) {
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
    var cause = new JournalUnavailableException(Reason.CLOSED, "the journal is closed");
    outage.close(cause);
    queue.refuse(cause);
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

  private void loop() {
    while (!closed) {
      try {
        step();
        onStepSucceeded();
      } catch (WriteFencedException e) {
        onFenced(e);
      } catch (EventsLostException e) {
        onEventsLost(e);
      } catch (DriverException | AnotherSwarmException e) {
        onStepFailed(e);
      } catch (IllegalStateException e) {
        // The driver throws this if the session is closed during a request, at shutdown.
        onStepFailed(e);
      }
    }
  }

  @Override
  public void run() {
    try {
      loop();
    } finally {
      var cause =
          closed
              ? new JournalUnavailableException(Reason.CLOSED, "the journal is closed")
              : new JournalUnavailableException(
                  Reason.IO_ERROR, "the journal's thread has failed: restart this manager");
      outage.close(cause);
      queue.refuse(cause);
      failPendingWrites(cause);
      lossDetection.localTail().close();
    }
  }

  private void step() {
    var connected = connection;
    if (connected == null) {
      connection = connect.get();
      return;
    }
    if (openTerm != 0 && !openTermElection.equals(elected)) {
      stepDown(new WriteFencedException(openTerm));
    }
    if (!keyspaceVerified) {
      connected.takeover().requireOwnSwarm();
      keyspaceVerified = true;
    }
    lossDetection.guard().check(connected.tables());
    if (openTerm != 0) {
      write(connected);
    } else if (elected.equals(Election.NONE) || isAwaitingLossReports()) {
      follow(connected);
    } else {
      takeOver(connected);
    }
  }

  /** Whether to delay a takeover, so that a manager that has seen more events can report a loss. */
  private boolean isAwaitingLossReports() {
    return outage.timeSinceLastFailure().compareTo(lossDetection.reportWait().get()) < 0;
  }

  private void follow(Connection connected) {
    var rows = commits.readNewlyCommitted(connected.tables());
    if (rows.isEmpty()) {
      LockSupport.parkNanos(this, config.pollInterval().toNanos());
    } else {
      publish(rows);
    }
  }

  private void takeOver(Connection connected) {
    var election = elected;
    if (election.equals(Election.NONE)) {
      return;
    }
    openTerm = connected.takeover().takeOver(election, clock.instant(), this::publish);
    openTermElection = election;
    lastCheckNanos = System.nanoTime();
    // Writers of the new term start only after it has been announced, so the waiting writes are
    // from an earlier term.
    queue.failAll(new WriteFencedException(openTerm));
    if (elected.equals(election)) {
      leading.complete(null);
      leadership.becomeLeader(openTerm);
    }
  }

  private void write(Connection connected) {
    if (batch == null) {
      var appends = queue.takeBatch();
      batch = appends.isEmpty() ? null : new Batch(appends, openTerm, commits.lastIndex() + 1);
    }
    var next = batch;
    if (next != null) {
      boolean backToBack = nextBatchWasQueued;
      nextBatchWasQueued = false;
      try {
        connected.committer().commit(next, openTerm, backToBack, this::onCommitted);
      } catch (WriteTooLargeException e) {
        next.fail(e);
      }
      batch = null;
      lastCheckNanos = System.nanoTime();
    } else if (System.nanoTime() - lastCheckNanos >= CHECK_NANOS) {
      connected.takeover().requireStillLeader(openTerm);
      lastCheckNanos = System.nanoTime();
    } else if (queue.isEmpty()) {
      LockSupport.parkNanos(this, CHECK_NANOS);
    }
  }

  private void onCommitted(List<LogRow> rows) {
    nextBatchWasQueued = !queue.isEmpty();
    publish(commits.markCommitted(rows));
  }

  private void publish(List<LogRow> rows) {
    lossDetection.localTail().add(rows);
    log.addCommitted(rows);
    // Track the newest term, because agents trust the manager that names the highest.
    rows.forEach(row -> leadership.observeTerm(row.term()));
  }

  /** Reports a confirmed loss. A suspected one goes to the guard first, to learn its extent. */
  private void onEventsLost(EventsLostException cause) {
    if (cause.isConfirmed()) {
      onStepFailed(cause);
      LockSupport.parkNanos(this, CHECK_NANOS);
    } else {
      lossDetection.guard().recordLoss(cause.loss());
      LockSupport.parkNanos(this, RETRY_NANOS / 10);
    }
  }

  private void onStepSucceeded() {
    if (outage.recordSuccess()) {
      LOG.info("{} takes writes again", config.description());
      queue.resume();
    }
  }

  private void onStepFailed(RuntimeException cause) {
    if (closed) {
      return;
    }
    lossDetection.guard().requestFullCheck();
    var refusal = outage.recordFailure(config.description(), cause);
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
  private void onFenced(WriteFencedException cause) {
    if (!fencedElection.equals(elected)) {
      fencedElection = elected;
      LOG.warn("another manager has taken over the journal: {}", cause.getMessage());
    }
    stepDown(cause);
    lossDetection.guard().requestFullCheck();
    LockSupport.parkNanos(this, RETRY_NANOS);
  }

  /** Ends the leadership. Needed even if Raft has already reported losing it between two steps. */
  private void stepDown(WriteFencedException cause) {
    if (leading.isDone()) {
      leading = new CompletableFuture<>();
    }
    leadership.loseLeadership();
    failPendingWrites(cause);
  }

  private void failPendingWrites(RuntimeException cause) {
    openTerm = 0;
    nextBatchWasQueued = false;
    openTermElection = Election.NONE;
    var unfinished = batch;
    batch = null;
    if (unfinished != null) {
      unfinished.fail(cause);
    }
    queue.failAll(cause);
  }

  private void wake() {
    LockSupport.unpark(thread);
  }
}
