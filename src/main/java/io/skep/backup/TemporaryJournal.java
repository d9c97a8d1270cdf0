package io.skep.backup;

import io.skep.journal.LogStart;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.journal.raft.RaftEventTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A temporary Raft journal that gives random access to the events of a backup or export.
 *
 * @param last the index of the file's last event
 */
record TemporaryJournal(RaftEventTarget target, long last) implements EventSource {
  /** Creates the journal in a directory that must not exist, and that the caller deletes. */
  static TemporaryJournal create(Path work, long last) throws IOException {
    return new TemporaryJournal(RaftEventTarget.create(work, "reader", "127.0.0.1:1"), last);
  }

  @Override
  public LogStart start() {
    return target.written().start();
  }

  @Override
  public List<CopiedEvent> after(long index) {
    return target.written().after(index);
  }

  @Override
  public void close() {
    target.close();
  }
}
