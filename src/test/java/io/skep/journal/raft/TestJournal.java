package io.skep.journal.raft;

import static io.skep.testbed.Wait.await;

import io.skep.journal.EventLog;
import io.skep.journal.EventLogContract;
import io.skep.journal.StoredEvent;
import io.skep.journal.Texts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A journal for texts in a directory, without actors. */
public final class TestJournal implements EventLogContract.Journal {
  private final RaftJournal journal;

  private TestJournal(RaftJournal journal) {
    this.journal = journal;
  }

  public static TestJournal open(Path dir) throws IOException {
    return open(RaftJournalConfig.standalone(dir, "m1", limits(1L << 20, 0)));
  }

  static RaftJournalConfig.Limits limits(long checkpointBytes, long minFreeBytes) {
    return new RaftJournalConfig.Limits(
        TestManagers.ELECTION_TIMEOUT, 1 << 20, 64L << 20, checkpointBytes, minFreeBytes);
  }

  public static TestJournal open(RaftJournalConfig config) throws IOException {
    var journal = RaftJournal.open(config, new Texts());
    await(journal.caughtUp());
    return new TestJournal(journal);
  }

  RaftJournal journal() {
    return journal;
  }

  @Override
  public EventLog log() {
    return journal.log();
  }

  /** Writes one event; the result completes when the log has it. */
  CompletableFuture<OperationResult> offer(String entity, long number, String text) {
    var body = new EventBody(1_000 + number, "", journal.encryptEvent(text, entity, number));
    return journal.write(new Operation.WriteEvents(entity, number, "writer", List.of(body)));
  }

  /** Writes one event and waits for the result. */
  OperationResult write(String entity, long number, String text) {
    return await(offer(entity, number, text));
  }

  @Override
  public void writeText(String entity, long number, String text) {
    write(entity, number, text);
  }

  /** Writes events {@code from} to {@code to} of an entity concurrently. */
  public void writeAll(String entity, long from, long to) {
    var offered = new java.util.ArrayList<CompletableFuture<OperationResult>>();
    for (long number = from; number <= to; number++) {
      offered.add(offer(entity, number, entity + "-" + number));
    }
    offered.forEach(one -> await(one));
  }

  @Override
  public void empty(String entity, long toIndex) {
    await(journal.removePayloads(entity, toIndex));
  }

  @Override
  public void emptyEach(String entity, List<Long> indexes) {
    journal.removePayloadsAt(entity, indexes).toCompletableFuture().join();
  }

  List<Object> payloadsOf(String entity) {
    return log().readEntity(entity).stream().map(StoredEvent::payload).toList();
  }

  @Override
  public void close() {
    journal.close();
  }
}
