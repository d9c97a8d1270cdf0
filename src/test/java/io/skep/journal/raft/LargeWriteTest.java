package io.skep.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.journal.StoredEvent;
import io.skep.journal.WriteTooLargeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large events in the Raft journal. */
@Tag("integration")
final class LargeWriteTest {
  @TempDir Path dir;

  /** One label of 9 MiB made the leader elect itself twice a second, and stopped all writes. */
  @Test
  void aWriteThatDoesNotFitFailsAloneAndOneThatJustFitsIsStored() throws IOException {
    try (var journal = TestJournal.open(dir)) {
      var large = journal.offer("a", 1, "y".repeat(9 << 20));
      assertThat(large).isCompletedExceptionally();
      assertThatThrownBy(large::join)
          .hasCauseInstanceOf(WriteTooLargeException.class)
          .hasMessageContaining("at most " + GroupCommit.MAX_WRITE_BYTES);

      journal.write("a", 1, "y".repeat(GroupCommit.MAX_WRITE_BYTES - 200));
      journal.write("a", 2, "after");

      assertThat(journal.payloadsOf("a")).hasSize(2).endsWith("after");
      assertThat(journal.journal().oldestWriteAge()).isZero();
      List<StoredEvent> page = journal.log().read(0, 1_000);
      assertThat(page.getLast().sequenceNr()).as("a page ends after a large event").isEqualTo(1);
      assertThat(journal.log().read(page.getLast().index(), 1_000))
          .extracting(StoredEvent::payload)
          .contains("after");
    }
  }
}
