package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * The Pekko journal plugin {@code skep.cassandra-journal}. Assigns events their index in the
 * swarm's log and stores them in the tables of pekko-persistence-cassandra. Recovery waits until
 * this manager leads; {@code journal.commits()} tells which rows are committed.
 *
 * <p>Tags are not stored. To follow events, subscribe to the log, which contains all of them.
 */
public final class CassandraWriteJournal extends AsyncWriteJournal {
  private final CassandraJournal journal =
      CassandraJournalExtension.get(context().system()).journal();
  private final ConcurrentHashMap<String, CompletableFuture<Void>> pendingWrites =
      new ConcurrentHashMap<>();

  public CassandraWriteJournal() {}

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    var results = new ArrayList<CompletableFuture<Optional<Exception>>>();
    for (var write : writes) {
      results.add(write(write));
    }
    return FutureConverters.asScala(
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
            .<Iterable<Optional<Exception>>>thenApply(
                done -> results.stream().map(CompletableFuture::join).toList()));
  }

  private CompletableFuture<Optional<Exception>> write(AtomicWrite write) {
    Append append;
    try {
      append = toAppend(CollectionConverters.asJava(write.payload()));
    } catch (RuntimeException e) {
      // The event itself is invalid, so Pekko expects a rejection and not a failure.
      return CompletableFuture.completedFuture(Optional.of(e));
    }
    var done = append.done();
    pendingWrites.put(append.persistenceId(), done);
    journal.write(append);
    return done.whenComplete((stored, error) -> pendingWrites.remove(append.persistenceId(), done))
        .thenApply(stored -> Optional.empty());
  }

  private Append toAppend(List<PersistentRepr> events) {
    var first = events.getFirst();
    var encrypted = new ArrayList<Append.Event>(events.size());
    for (var event : events) {
      if (event.metadata().isDefined()) {
        throw new IllegalArgumentException(
            event.persistenceId() + ": metadata (expected: none, this journal keeps none)");
      }
      var payload = event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
      encrypted.add(
          new Append.Event(
              event.sequenceNr(),
              event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp(),
              event.manifest(),
              journal
                  .encryptor()
                  .encryptEvent(payload, event.persistenceId(), event.sequenceNr())));
    }
    return new Append(
        first.persistenceId(), first.writerUuid(), encrypted, new CompletableFuture<>());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    var pending = pendingWrites.get(persistenceId);
    // A restarted entity must see the writes of its previous instance, so wait for their results.
    var ready = pending == null ? journal.whenLeading() : afterWrite(pending);
    return FutureConverters.asScala(
        ready.thenApplyAsync(
            ignored -> highestSequenceNr(persistenceId, fromSequenceNr), context().dispatcher()));
  }

  private CompletableFuture<Void> afterWrite(CompletableFuture<Void> write) {
    return write
        .exceptionallyCompose(failed -> journal.whenLeading())
        .thenCompose(done -> journal.whenLeading());
  }

  private long highestSequenceNr(String persistenceId, long from) {
    return Math.max(from, journal.commits().sequenceRangeOf(persistenceId).last());
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long max,
      Consumer<PersistentRepr> replay) {
    return FutureConverters.asScala(
        CompletableFuture.runAsync(
            () ->
                journal.queryEntities(
                    table ->
                        replay(table, persistenceId, fromSequenceNr, toSequenceNr, max, replay)),
            context().dispatcher()));
  }

  private long replay(
      EntityTable table,
      String persistenceId,
      long from,
      long to,
      long max,
      Consumer<PersistentRepr> replay) {
    if (max <= 0) {
      return max;
    }
    long[] remaining = {max};
    table.readCommitted(
        persistenceId,
        from,
        to,
        journal.commits(),
        stored -> {
          if (stored.toLogRow(persistenceId).isEmptied()) { // retention removed the payload
            return true;
          }
          replay.accept(toPersistentRepr(persistenceId, stored));
          return --remaining[0] > 0;
        });
    return remaining[0];
  }

  private PersistentRepr toPersistentRepr(String persistenceId, EntityTable.EntityRow stored) {
    return PersistentRepr.apply(
            journal
                .encryptor()
                .readEvent(stored.event().payload(), persistenceId, stored.sequenceNr()),
            stored.sequenceNr(),
            persistenceId,
            stored.adapterManifest(),
            false,
            null,
            stored.writer())
        .withTimestamp(stored.writtenAt());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    var done =
        journal
            .whenLeading()
            .thenApplyAsync(ignored -> highestSequenceNr(persistenceId, 0), context().dispatcher())
            .thenAccept(highest -> delete(persistenceId, Math.min(toSequenceNr, highest)));
    return FutureConverters.asScala(done);
  }

  /**
   * Deletes events; {@code to} must not exceed the last committed one. The table may also have rows
   * of deposed leaders with higher numbers, and deleting up to those would hide future events.
   */
  private void delete(String persistenceId, long to) {
    journal.queryEntities(
        table -> {
          table.delete(persistenceId, to);
          return to;
        });
  }
}
