package io.skep.journal;

import static io.skep.testbed.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.audit.eventtree.EventTree;
import io.skep.audit.proof.EventRecord;
import io.skep.audit.proof.SignerKey;
import io.skep.audit.proof.TilePath;
import io.skep.model.EmptiedEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract for the logs of all journals; there is a subclass for each journal. */
public abstract class EventLogContract {
  private static final long LIMIT_SECONDS = 60;

  /** A journal for texts, whose manager is the leader. */
  public interface Journal extends AutoCloseable {
    /** Returns its log. */
    EventLog log();

    /** Writes one event and waits for the acknowledgement. */
    void writeText(String entity, long number, String text);

    /** Removes the payloads of an entity's events up to an index, and waits for it. */
    void empty(String entity, long toIndex);

    /** Removes the payloads of single events. */
    void emptyEach(String entity, List<Long> indexes);

    @Override
    void close();
  }

  /** Opens the journal; all calls within one test open the same one. */
  protected abstract Journal openJournal() throws Exception;

  @Test
  public void theLogBeginsWithAnOpenedTermAndHasNoGaps() throws Exception {
    try (var journal = openJournal()) {
      for (int number = 1; number <= 20; number++) {
        journal.writeText("a", number, "a-" + number);
        journal.writeText("b", number, "b-" + number);
      }
      var events = journal.log().read(0, 100);
      assertThat(events.getFirst().payload()).isInstanceOf(TermOpened.class);
      assertThat(indexes(events))
          .containsExactlyElementsOf(
              LongStream.rangeClosed(1, journal.log().lastIndex()).boxed().toList());
      assertThat(events).hasSize(41);
    }
  }

  @Test
  public void readGivesWhatFollowsAnIndexUpToALimit() throws Exception {
    try (var journal = openJournal()) {
      writeAll(journal, "a", 10);
      assertThat(indexes(journal.log().read(3, 4))).containsExactly(4L, 5L, 6L, 7L);
      assertThat(indexes(journal.log().read(9, 4))).containsExactly(10L, 11L);
      assertThat(journal.log().read(11, 4)).isEmpty();
      assertThat(journal.log().read(1_000, 4)).isEmpty();
      assertThatThrownBy(() -> journal.log().read(0, 0))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("limit: 0");
    }
  }

  @Test
  public void getFindsTheEventOfExactlyThatIndex() throws Exception {
    try (var journal = openJournal()) {
      writeAll(journal, "a", 3);
      var found = journal.log().get(3).orElseThrow();
      assertThat(found.index()).isEqualTo(3);
      assertThat(found.persistenceId()).isEqualTo("a");
      assertThat(found.sequenceNr()).isEqualTo(2);
      assertThat(found.payload()).isEqualTo("a-2");
      assertThat(found.term()).isPositive();
      assertThat(journal.log().get(0)).isEmpty();
      assertThat(journal.log().get(5)).isEmpty();
    }
  }

  @Test
  public void anEntityHasItsOwnEventsInOrderAndNoOthers() throws Exception {
    try (var journal = openJournal()) {
      writeAll(journal, "a", 3);
      writeAll(journal, "b", 2);
      assertThat(journal.log().readEntity("a").stream().map(StoredEvent::payload))
          .containsExactly("a-1", "a-2", "a-3");
      assertThat(journal.log().readEntity("nobody")).isEmpty();
      assertThat(journal.log().readEntity(TermOpened.PERSISTENCE_ID)).hasSize(1);
    }
  }

  @Test
  public void anEntityOfSeveralPagesIsReadAndEmptiedWhole() throws Exception {
    try (var journal = openJournal()) {
      for (int number = 1; number <= 6; number++) {
        journal.writeText("a", number, "x".repeat(1 << 20));
      }
      assertThat(journal.log().streamEntity("a").map(StoredEvent::sequenceNr))
          .containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
      journal.empty("a", journal.log().lastIndex());
      assertThat(journal.log().streamEntity("a")).isEmpty();
    }
  }

  /** The journals store this event differently, but the roots of their trees must be the same. */
  @Test
  public void theTreeRecordsWhatIsTheSameForAllJournals(@TempDir Path folder) throws Exception {
    try (var journal = openJournal();
        var tree = EventTree.open(journal.log(), folder, SignerKey.create("log"))) {
      journal.writeText("a", 1, "a-1");
      tree.awaitSigned(Duration.ofSeconds(LIMIT_SECONDS));
      var opened = journal.log().get(1).orElseThrow();
      var leaves = new String(tree.entries(new TilePath(0, 2)).orElseThrow(), UTF_8);
      assertThat(leaves)
          .contains(
              """
              {"version":1,"index":1,"term":%d,"time":"%s","entity":"skep|term","number":%1$d,\
              "serializer":21323,"manifest":"TermOpened/1","payload":"%s"}\
              """
                  .formatted(
                      opened.term(), opened.writtenAt(), EventRecord.digest("m1".getBytes(UTF_8))))
          .contains("\"entity\":\"a\",\"number\":1,")
          .endsWith("\"payload\":\"" + EventRecord.digest("a-1".getBytes(UTF_8)) + "\"}");
    }
  }

  @Test
  public void aFollowerSeesHistoryAndThenWhatIsNewEachOnceInOrder() throws Exception {
    var seen = new CopyOnWriteArrayList<Long>();
    try (var journal = openJournal()) {
      writeAll(journal, "a", 10);
      try (var _ = journal.log().subscribe(2, events -> seen.addAll(indexes(events)))) {
        writeAll(journal, "b", 10);
        await().until(() -> seen.size() == 19);
      }
      journal.writeText("c", 1, "after the end of the subscription");
      assertThat(seen).containsExactlyElementsOf(LongStream.rangeClosed(3, 21).boxed().toList());
    }
  }

  @Test
  public void whatWasAcknowledgedIsThereWhenOpenedAgain() throws Exception {
    long last;
    try (var journal = openJournal()) {
      writeAll(journal, "a", 5);
      last = journal.log().lastIndex();
    }
    try (var journal = openJournal()) {
      journal.writeText("a", 6, "a-6");
      var again = journal.log().read(0, 100);
      assertThat(journal.log().lastIndex()).isGreaterThan(last);
      assertThat(again).hasSize((int) journal.log().lastIndex());
      assertThat(journal.log().readEntity("a")).hasSize(6);
      assertThat(again.stream().map(StoredEvent::term)).isSorted();
      assertThat(journal.log().readEntity(TermOpened.PERSISTENCE_ID))
          .extracting(event -> ((TermOpened) event.payload()).term())
          .hasSizeGreaterThanOrEqualTo(2)
          .doesNotHaveDuplicates()
          .isSorted();
    }
  }

  @Test
  public void anEmptiedEventKeepsAllButItsPayload() throws Exception {
    List<StoredEvent> before;
    List<byte[]> digests;
    try (var journal = openJournal()) {
      writeAll(journal, "a", 3);
      writeAll(journal, "b", 1);
      before = journal.log().read(0, 100);
      digests = before.stream().map(StoredEvent::digest).toList();
      journal.empty("a", 3);
      assertThat(texts(journal.log().readEntity("a"))).containsExactly("a-3");
      journal.empty("a", 100);
      journal.empty("a", 100);
      assertThat(journal.log().readEntity("a")).isEmpty();
      journal.writeText("a", 4, "a-4");
    }
    try (var journal = openJournal()) {
      assertThat(texts(journal.log().readEntity("a"))).containsExactly("a-4");
      assertThat(texts(journal.log().readEntity("b"))).containsExactly("b-1");
      var after = journal.log().read(0, before.size());
      assertThat(after)
          .usingRecursiveFieldByFieldElementComparatorOnFields(
              "index", "term", "writtenAt", "persistenceId", "sequenceNr", "manifest")
          .containsExactlyElementsOf(before);
      assertThat(after.stream().map(StoredEvent::isEmptied))
          .containsExactly(false, true, true, true, false);
      for (int i = 0; i < after.size(); i++) {
        assertThat(after.get(i).digest()).isEqualTo(digests.get(i));
      }
      assertThat(after.get(1).payload())
          .isEqualTo(
              new EmptiedEvent(HexFormat.of().formatHex(digests.get(1)), before.get(1).type()));
      assertThatThrownBy(after.get(1)::bytes)
          .isInstanceOf(EventUnreadableException.class)
          .hasMessageContaining("retention");
    }
  }

  @Test
  public void singleEventsAreEmptiedWhileTheEntityGoesOn() throws Exception {
    byte[] digest;
    try (var journal = openJournal()) {
      writeAll(journal, "a", 5);
      var events = journal.log().readEntity("a");
      digest = events.get(1).digest();
      journal.emptyEach("a", indexes(events.subList(1, 3)));
      journal.emptyEach("a", indexes(events.subList(1, 2)));
      assertThat(journal.log().readEntity("a").stream().map(StoredEvent::isEmptied))
          .containsExactly(false, true, true, false, false);
      journal.writeText("a", 6, "a-6");
    }
    try (var journal = openJournal()) {
      var events = journal.log().readEntity("a");
      assertThat(texts(events.stream().filter(event -> !event.isEmptied()).toList()))
          .containsExactly("a-1", "a-4", "a-5", "a-6");
      assertThat(journal.log().get(events.get(1).index()).orElseThrow())
          .returns(true, StoredEvent::isEmptied)
          .returns(digest, StoredEvent::digest);
      journal.empty("a", 100);
      assertThat(journal.log().readEntity("a")).isEmpty();
      assertThat(journal.log().get(events.get(1).index()).orElseThrow().digest()).isEqualTo(digest);
    }
  }

  @Test
  public void aPartOfAnEntityIsReadByItsNumbers() throws Exception {
    try (var journal = openJournal()) {
      writeAll(journal, "a", 5);
      var log = journal.log();
      assertThat(log.lastSequenceNr("a")).isEqualTo(5);
      assertThat(log.lastSequenceNr("none")).isZero();
      assertThat(texts(log.streamEntity("a", 2, 3).toList())).containsExactly("a-2", "a-3");
      assertThat(texts(log.streamEntity("a", 5, 9).toList())).containsExactly("a-5");
      assertThat(log.streamEntity("a", 6, 9)).isEmpty();
    }
  }

  private static List<Object> texts(List<StoredEvent> events) {
    return events.stream().map(StoredEvent::payload).toList();
  }

  private static void writeAll(Journal journal, String entity, int count) {
    for (int number = 1; number <= count; number++) {
      journal.writeText(entity, number, entity + "-" + number);
    }
  }

  private static List<Long> indexes(List<StoredEvent> events) {
    return events.stream().map(StoredEvent::index).toList();
  }
}
