package io.skep.journal;

import io.skep.journal.raft.TestJournal;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The contract for the log of the Raft journal. */
@Tag("integration")
final class RaftEventLogTest extends EventLogContract {
  @TempDir Path dir;

  @Override
  protected Journal openJournal() throws IOException {
    return TestJournal.open(dir);
  }
}
