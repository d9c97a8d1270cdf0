package io.skep.daemon.manager;

import io.skep.audit.retention.RetentionSettings;
import io.skep.audit.stats.LogGrowth;
import io.skep.daemon.peers.NodeContext;
import io.skep.diagnosis.health.DiskOutlook;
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
final class GrowthWatch {
  private static final Logger LOG = LoggerFactory.getLogger(GrowthWatch.class);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final SwarmJournal journal;
  private final Path folder;
  private final RetentionSettings retention;
  private final InstantSource clock;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile DiskOutlook last;
  private volatile long due = System.nanoTime();

  GrowthWatch(SwarmJournal journal, NodeContext context) {
    this.journal = journal;
    this.folder = context.folder();
    this.retention = RetentionSettings.of(context.settings().all().getConfig("skep"));
    this.clock = context.clock();
    this.last = new DiskOutlook(LogGrowth.NONE, OptionalLong.empty(), 0, retention);
  }

  /** Measures from disk, blocking. Returns the previous result if the log cannot be read. */
  DiskOutlook measure() {
    try {
      last =
          new DiskOutlook(
              LogGrowth.of(journal.log(), clock.instant()),
              journal.bytes(),
              folder.toFile().getUsableSpace(),
              retention);
    } catch (JournalUnavailableException | EventUnreadableException | StoreFailedException e) {
      LOG.debug("the growth of the log cannot be measured", e);
    }
    due = System.nanoTime() + FRESH_NANOS;
    return last;
  }

  /** Returns the cached result immediately, and refreshes it in the background if it is stale. */
  DiskOutlook latest() {
    if (System.nanoTime() - due >= 0 && measuring.compareAndSet(false, true)) {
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
    return last;
  }
}
