package io.skep.journal.cassandra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.journal.TermOpened;
import io.skep.journal.WriteTooLargeException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logs that are longer than the cache, a page and a partition. */
@Tag("cassandra")
@Tag("exhaustive")
final class LongLogTest {
  private final TestKeyspace keyspace = new TestKeyspace();

  @AfterEach
  void close() {
    keyspace.close();
  }

  /**
   * The row of a deposed leader comes before the valid one of its index, and an atomic write may
   * span two partitions. Neither may end a read.
   */
  @Test
  void everyEventIsReadWhateverRowsDeposedLeadersHaveLeft() {
    try (var leader = new TestManager(keyspace.server, keyspace.name, "m1").elected(1)) {
      leader.write("a", 1, texts(510));
      leader.deposed();
      leader.elected(2);
      leader.write("b", 1, "with a payload");
      for (long index : List.of(512L, 513L, 1_000L, 9_999L, 10_000L)) {
        keyspace
            .tables()
            .log()
            .write(
                List.of(LogRow.termOpened(index, new TermOpened(1, "late"), UUID.randomUUID(), 0)));
      }
      for (int write = 0; write < 7; write++) {
        leader.write("c", 1 + write * 1_400L, texts(1_400));
      }
      assertThat(leader.log().get(512).orElseThrow().payload()).isEqualTo(new TermOpened(2, "m1"));
      assertThat(leader.log().read(256, 256)).hasSize(256);
      assertThat(leader.log().readEntity(TermOpened.PERSISTENCE_ID)).hasSize(2);
      try (var follower = new TestManager(keyspace.server, keyspace.name, "m2")) {
        follower.awaitIndex(10_313);
        assertThat(follower.texts()).hasSize(10_313).isEqualTo(leader.texts());
      }
      try (var source = CassandraKeyspace.source(keyspace.settings(), new PlainCipher(1))) {
        assertThat(source.lastIndex()).isEqualTo(10_313);
      }
      leader.empty("b", 513);
      assertThat(leader.log().get(513).orElseThrow().isEmptied()).isTrue();
    }
  }

  @Test
  void largeEventsAreReadInSmallerPages() {
    try (var leader = new TestManager(keyspace.server, keyspace.name, "m1").elected(1)) {
      var large = "x".repeat(400_000);
      for (int number = 1; number <= 24; number += 3) {
        leader.write("a", number, large, large, large);
      }
      assertThat(keyspace.tables().log().page(0, LogTable.PAGE_SIZE))
          .as("up to the end of a write")
          .hasSize(13);
      try (var source = CassandraKeyspace.source(keyspace.settings(), new PlainCipher(1))) {
        assertThat(source.lastIndex()).isEqualTo(25);
      }
    }
  }

  /** Cassandra limits an answer by rows, so the reader must know where the large ones begin. */
  @Test
  void anAnswerHasManySmallRowsOrFewLargeOnes() {
    try (var leader = new TestManager(keyspace.server, keyspace.name, "m1").elected(1)) {
      leader.write("a", 1, texts(150));
      var large = "x".repeat(500_000);
      for (int number = 151; number <= 174; number += 3) {
        leader.write("a", number, large, large, large);
      }
      List<Integer> answers = new ArrayList<>();
      var tables = keyspace.tables(answers);

      assertThat(tables.log().readRange(2, 175).size()).isEqualTo(174);
      assertThat(answers).containsExactly(16, 128, 6 + 9, 9, 6);

      answers.clear();
      tables.entities().read("a", 1, 174, (term, index) -> true, stored -> true);
      assertThat(answers).containsExactly(16, 128, 6 + 9, 9, 6);
      assertThat(leader.log().streamEntity("a").count()).isEqualTo(174);
    }
  }

  /** The server of the tests takes 4 MiB at once. */
  @Test
  void aWriteThatIsTooLargeFailsAlone() {
    try (var leader = new TestManager(keyspace.server, keyspace.name, "m1").elected(1)) {
      var forTheServer = leader.offer("a", 1, "small", "x".repeat(5 << 20));
      var forTheJournal = leader.offer("b", 1, "x".repeat(9 << 20));
      leader.write("c", 1, "after them");
      assertThatThrownBy(forTheServer::join)
          .hasCauseInstanceOf(WriteTooLargeException.class)
          .hasMessageContaining("max_mutation_size");
      assertThatThrownBy(forTheJournal::join).hasMessageContaining("at most 8384512");
      leader.write("a", 1, "x".repeat(1 << 20));
      assertThat(leader.payloadsOf("a")).hasSize(1).doesNotContain("small");
      assertThat(leader.log().lastIndex()).isEqualTo(3);
    }
  }

  private static String[] texts(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
  }
}
