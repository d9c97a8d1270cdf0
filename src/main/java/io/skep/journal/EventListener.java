package io.skep.journal;

import java.util.List;

/** Receives committed events in index order. */
@FunctionalInterface
public interface EventListener {

  /**
   * Handles the next events.
   *
   * <p>If this method throws {@link JournalUnavailableException}, the same events are delivered
   * again after a delay, so it must not have handled any of them.
   *
   * @param events at least one event, in index order, following the previous batch without a gap
   */
  void onEvents(List<StoredEvent> events);
}
