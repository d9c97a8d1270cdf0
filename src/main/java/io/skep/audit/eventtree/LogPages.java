package io.skep.audit.eventtree;

import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import java.util.List;
import java.util.function.Consumer;

/** Reads a range of events from the log, page by page, and fails if any of them is missing. */
record LogPages(EventLog log) {
  /** Throws {@link TreeUnavailableException} if an event is missing or has been archived. */
  void read(long first, int count, Consumer<CanonicalEvent> reader) {
    long next = first;
    while (next < first + count) {
      List<StoredEvent> page = log.read(next - 1, (int) (first + count - next));
      if (next <= log.lastArchivedIndex()) {
        throw TreeUnavailableException.archived(log.lastArchivedIndex());
      }
      if (page.isEmpty() || page.getFirst().index() != next) {
        throw new TreeUnavailableException("event " + next + " is not in the log any more");
      }
      page.forEach(event -> reader.accept(CanonicalEvent.of(event)));
      next += page.size();
    }
  }
}
