package io.skep.daemon.manager;

import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import io.skep.daemon.peers.NodeContext;
import io.skep.diagnosis.conditions.DiskForecast;
import io.skep.journal.EventUnreadableException;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.SwarmJournal;
import io.skep.journal.raft.StoreFailedException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures on demand how fast this manager's event log grows. Thread-safe. */
final class LogGrowthMeter {
  private static final Logger LOG = LoggerFactory.getLogger(LogGrowthMeter.class);
  private static final long CACHE_TTL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final SwarmJournal journal;
  private final Path directory;
  private final RetentionSettings retention;
  private final InstantSource clock;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile DiskForecast cached;
  private volatile long staleAtNanos = System.nanoTime();

  LogGrowthMeter(SwarmJournal journal, NodeContext context) {
    this.journal = journal;
    this.directory = context.swarmDirectory();
    this.retention = RetentionSettings.of(context.settings().all().getConfig("skep"));
    this.clock = context.clock();
    this.cached = new DiskForecast(LogGrowth.NONE, OptionalLong.empty(), 0, retention);
  }

  /** Measures from disk, blocking. Returns the previous result if the log cannot be read. */
  DiskForecast measure() {
    try {
      cached =
          new DiskForecast(
              LogGrowth.of(journal.log(), clock.instant()),
              journal.storedBytes(),
              directory.toFile().getUsableSpace(),
              retention);
    } catch (JournalUnavailableException | EventUnreadableException | StoreFailedException e) {
      LOG.debug("the growth of the log cannot be measured", e);
    }
    staleAtNanos = System.nanoTime() + CACHE_TTL_NANOS;
    return cached;
  }

  /** Returns the cached result immediately, and refreshes it in the background if it is stale. */
  DiskForecast latest() {
    if (System.nanoTime() - staleAtNanos >= 0 && measuring.compareAndSet(false, true)) {
      Thread.ofVirtual()
          .name("log-growth")
          .start(
              () -> {
                try {
                  measure();
                } finally {
                  measuring.set(false);
                }
              });
    }
    return cached;
  }
}
