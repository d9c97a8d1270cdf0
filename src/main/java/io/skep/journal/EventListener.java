package io.skep.journal;

import java.util.List;

/** Receives committed events in index order. */
@FunctionalInterface
public interface EventListener {

  /**
   * Handles the next events: at least one, following the previous batch without a gap. If this
   * throws {@link JournalUnavailableException}, the same events are delivered again after a delay,
   * so it must not have handled any of them.
   */
  void onEvents(List<StoredEvent> events);
}
