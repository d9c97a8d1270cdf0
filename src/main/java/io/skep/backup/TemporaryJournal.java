package io.skep.backup;

import io.skep.journal.LogStart;
import io.skep.journal.copy.CopiedEvent;
import io.skep.journal.copy.EventSource;
import io.skep.journal.raft.RaftEventTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A temporary Raft journal with the events of a backup or export, up to {@code lastIndex}. */
record TemporaryJournal(RaftEventTarget target, long lastIndex) implements EventSource {
  /** Creates it in a new directory, which the caller deletes. Its member's address is a dummy. */
  static TemporaryJournal create(Path workDir, long lastIndex) throws IOException {
    return new TemporaryJournal(
        RaftEventTarget.create(workDir, "reader", "127.0.0.1:1"), lastIndex);
  }

  @Override
  public LogStart start() {
    return target.asSource().start();
  }

  @Override
  public List<CopiedEvent> readAfter(long index) {
    return target.asSource().readAfter(index);
  }

  @Override
  public void close() {
    target.close();
  }
}
