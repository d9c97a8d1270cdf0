package io.skep.audit.retention;

import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.journal.SwarmJournal;
import io.skep.model.EntityKind;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Erases ("empties") the payloads of refusals, the events that record refused commands, beyond the
 * age or count limit. The swarm's state does not depend on them, so past states can still be
 * restored. Blocks, and is used by one thread.
 */
final class RefusalRetention {
  private static final int PAGE_SIZE = 1_000;
  private static final int MAX_CONCURRENT_WRITES = 100;
  private static final String REFUSAL_PREFIX = EntityKind.REFUSAL.persistenceId("");

  private final SwarmJournal journal;
  private final EventLog log;
  private final RetentionSettings settings;
  private final InstantSource clock;
  private final Throttle throttle;

  /** The log indexes of the refusals that still have their payload, oldest first. */
  private final Deque<Long> retained = new ArrayDeque<>();

  private long lastReadIndex;

  RefusalRetention(
      SwarmJournal journal, RetentionSettings settings, InstantSource clock, Throttle throttle) {
    this.journal = journal;
    this.log = journal.log();
    this.settings = settings;
    this.clock = clock;
    this.throttle = throttle;
  }

  /** Reads the new events (all, on the first call) and erases the excess refusals' payloads. */
  void trim() {
    for (List<StoredEvent> page = nextPage(); !page.isEmpty(); page = nextPage()) {
      for (StoredEvent event : page) {
        if (event.persistenceId().startsWith(REFUSAL_PREFIX) && !event.isEmptied()) {
          retained.add(event.index());
        }
      }
      lastReadIndex = page.getLast().index();
      removeDue();
    }
    removeDue();
  }

  private List<StoredEvent> nextPage() {
    long startNanos = System.nanoTime();
    List<StoredEvent> page = log.read(lastReadIndex, PAGE_SIZE);
    throttle.pause(startNanos);
    return page;
  }

  private void removeDue() {
    Instant cutoff = settings.maxRefusalAge().map(clock.instant()::minus).orElse(Instant.MIN);
    while (isDue(cutoff)) {
      long startNanos = System.nanoTime();
      List<CompletableFuture<?>> written = new ArrayList<>();
      while (written.size() < MAX_CONCURRENT_WRITES && isDue(cutoff)) {
        long index = retained.remove();
        log.get(index)
            .map(
                event -> journal.removePayloads(event.persistenceId(), index).toCompletableFuture())
            .ifPresent(written::add);
      }
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).join();
      throttle.pause(startNanos);
    }
  }

  private boolean isDue(Instant cutoff) {
    return retained.size() > settings.maxRefusals()
        || (!retained.isEmpty()
            && log.get(retained.element())
                .map(event -> event.writtenAt().isBefore(cutoff))
                .orElse(true)); // A missing event has moved to the archive.
  }
}
