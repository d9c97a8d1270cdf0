package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first events of an entity, written without an actor. */
@Tag("integration")
final class FirstWriteTest {
  @TempDir Path dir;

  private static Optional<CompletableFuture<?>> begin(
      TestJournal journal, boolean hasNoActor, String... events) {
    return journal
        .journal()
        .writeFirstEvents("a", List.of(events), () -> hasNoActor)
        .map(CompletionStage::toCompletableFuture);
  }

  @Test
  void theyAreStoredInOrderAndLaterEventsFollowThem() throws IOException {
    try (var journal = TestJournal.open(dir)) {
      begin(journal, true, "one", "two").orElseThrow().join();
      journal.write("a", 3, "three");
    }
    try (var journal = TestJournal.open(dir)) {
      assertThat(journal.payloadsOf("a")).containsExactly("one", "two", "three");
    }
  }

  @Test
  void anEntityHasOneWriter() throws IOException {
    try (var journal = TestJournal.open(dir)) {
      assertThat(begin(journal, false, "beside an actor")).isEmpty();
      var first = begin(journal, true, "one").orElseThrow();
      assertThat(begin(journal, true, "at the same time")).isEmpty();
      first.join();
      assertThat(begin(journal, true, "afterwards")).isEmpty();

      assertThat(journal.payloadsOf("a")).containsExactly("one");
      assertThat(journal.journal().entityWrites().inFlight("a")).isNull();
    }
  }

  @Test
  void anActorThatStartsMeanwhileRecoversAfterTheWrite() throws IOException {
    try (var journal = TestJournal.open(dir)) {
      RaftJournal raft = journal.journal();
      CompletableFuture<Long> recovered = new CompletableFuture<>();

      raft.writeFirstEvents(
          "a",
          List.of("one"),
          () -> {
            var _ =
                raft.entityWrites()
                    .inFlight("a")
                    .thenRun(() -> recovered.complete(raft.head("a").highestSequenceNr()));
            return true;
          });

      assertThat(await(recovered)).isEqualTo(1);
    }
  }

  @Test
  void aWriteThatFailsLeavesTheEntityNew() throws IOException {
    try (var journal = TestJournal.open(dir)) {
      assertThat(begin(journal, true, "y".repeat(9 << 20)).orElseThrow())
          .isCompletedExceptionally();

      begin(journal, true, "one").orElseThrow().join();

      assertThat(journal.payloadsOf("a")).containsExactly("one");
    }
  }
}
