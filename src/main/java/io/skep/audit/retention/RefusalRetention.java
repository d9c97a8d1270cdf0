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
 * Removes the content of the events of refused commands beyond the age or count limit. The swarm's
 * state does not depend on them, so past states can still be restored. Blocks, and is used by one
 * thread.
 */
final class RefusalRetention {
  private static final int PAGE = 1_000;
  private static final int TOGETHER = 100;
  private static final String REFUSAL = EntityKind.REFUSAL.persistenceId("");

  private final SwarmJournal journal;
  private final EventLog log;
  private final RetentionSettings settings;
  private final InstantSource clock;
  private final Pace pace;

  /** The indexes of the refusals that still have their content, oldest first. */
  private final Deque<Long> kept = new ArrayDeque<>();

  private long read;

  RefusalRetention(
      SwarmJournal journal, RetentionSettings settings, InstantSource clock, Pace pace) {
    this.journal = journal;
    this.log = journal.log();
    this.settings = settings;
    this.clock = clock;
    this.pace = pace;
  }

  /** Reads the new events (all, on the first call) and empties the excess refusals. */
  void trim() {
    for (List<StoredEvent> page = next(); !page.isEmpty(); page = next()) {
      for (StoredEvent event : page) {
        if (event.persistenceId().startsWith(REFUSAL) && !event.isEmptied()) {
          kept.add(event.index());
        }
      }
      read = page.getLast().index();
      removeDue();
    }
    removeDue();
  }

  private List<StoredEvent> next() {
    long begun = System.nanoTime();
    List<StoredEvent> page = log.read(read, PAGE);
    pace.rest(begun);
    return page;
  }

  private void removeDue() {
    Instant oldest = settings.refusedAge().map(clock.instant()::minus).orElse(Instant.MIN);
    while (isDue(oldest)) {
      long begun = System.nanoTime();
      List<CompletableFuture<?>> written = new ArrayList<>();
      while (written.size() < TOGETHER && isDue(oldest)) {
        long index = kept.remove();
        log.get(index)
            .map(event -> journal.empty(event.persistenceId(), index).toCompletableFuture())
            .ifPresent(written::add);
      }
      CompletableFuture.allOf(written.toArray(CompletableFuture[]::new)).join();
      pace.rest(begun);
    }
  }

  private boolean isDue(Instant oldest) {
    return kept.size() > settings.refusedCount()
        || (!kept.isEmpty()
            && log.get(kept.element())
                .map(event -> event.writtenAt().isBefore(oldest))
                .orElse(true)); // A missing event has moved to the archive.
  }
}
