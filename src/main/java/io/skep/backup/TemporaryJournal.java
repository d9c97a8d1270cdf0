package io.skep.backup;

import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.journal.copy.EventTarget;
import io.skep.journal.raft.RaftEventTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Holds the events of a file, so that they can be read in any order. */
record TemporaryJournal(EventTarget journal, EventSource events) implements EventSource {
  /** Adds the events of a file. */
  interface Filler {
    void addTo(EventTarget journal) throws IOException;
  }

  /** Creates it in a directory that does not exist, and that the caller deletes afterwards. */
  static EventSource fill(Path work, Filler filler) throws IOException {
    EventTarget journal = RaftEventTarget.create(work, "reader", "127.0.0.1:1");
    try {
      filler.addTo(journal);
      return new TemporaryJournal(journal, journal.written());
    } catch (IOException | RuntimeException e) {
      journal.close();
      throw e;
    }
  }

  @Override
  public long last() {
    return events.last();
  }

  @Override
  public List<CopiedEvent> after(long index) {
    return events.after(index);
  }

  @Override
  public void close() {
    events.close();
    journal.close();
  }
}
