package io.skep.journal.raft;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The three single-threaded executors of the Raft journal. */
final class JournalThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalThreads.class);

  private final ScheduledExecutorService main =
      Executors.newSingleThreadScheduledExecutor(daemonFactory("skep-journal"));
  private final ExecutorService checkpoints =
      Executors.newSingleThreadExecutor(daemonFactory("skep-journal-checkpoint"));
  private final ExecutorService commits =
      Executors.newSingleThreadExecutor(daemonFactory("skep-journal-commit"));

  /** The main thread, which makes all decisions about the Raft member. */
  ScheduledExecutorService main() {
    return main;
  }

  ExecutorService checkpoints() { // writes Raft snapshots
    return checkpoints;
  }

  /** Submits Raft entries for the thread that applies the log, which must not block. */
  ExecutorService commits() {
    return commits;
  }

  /** Runs a task on the main thread. Has no effect after the journal was closed. */
  void runOnMain(Runnable task) {
    try {
      main.execute(task);
    } catch (RejectedExecutionException closed) {
      LOG.debug("dropped: the journal is closed", closed);
    }
  }

  void scheduleOnMain(long delayMillis, Runnable task) {
    try {
      var _ = main.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException closed) {
      LOG.debug("dropped: the journal is closed", closed);
    }
  }

  @Override
  public void close() {
    main.shutdownNow();
    checkpoints.close();
    commits.close();
  }

  private static ThreadFactory daemonFactory(String name) {
    return Thread.ofPlatform().daemon().name(name).factory();
  }
}
