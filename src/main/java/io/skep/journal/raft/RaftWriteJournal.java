package io.skep.journal.raft;

import io.skep.journal.EventLog;
import io.skep.journal.WriteFencedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.JournalProtocol.RecoverySuccess;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.WriteMessages;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The Pekko Persistence journal plugin {@code skep.raft-journal}, backed by {@link RaftJournal}.
 *
 * <p>Tags are not stored. To follow events, subscribe to {@link EventLog}, which has all of them.
 */
public final class RaftWriteJournal extends AsyncWriteJournal {
  private final RaftJournal journal = RaftJournalExtension.get(context().system()).journal();
  private final EntityWrites entityWrites = journal.entityWrites();

  public RaftWriteJournal() {}

  /**
   * A fast path without futures and additional actors for the two most frequent requests: a single
   * atomic write, and the recovery of an entity without events. Pekko handles all others.
   */
  @Override
  public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
    switch (message) {
      case WriteMessages write when isOneAtomicWrite(write) -> writeDirectly(write);
      case ReplayMessages replay when hasNothingToReplay(replay) ->
          replay
              .persistentActor()
              .tell(
                  new RecoverySuccess(journal.head(replay.persistenceId()).highestSequenceNr()),
                  self());
      default -> super.aroundReceive(receive, message);
    }
  }

  private static boolean isOneAtomicWrite(WriteMessages write) {
    return write.messages().size() == 1 && write.messages().head() instanceof AtomicWrite;
  }

  // caught up: the store has all acknowledged events
  private boolean hasNothingToReplay(ReplayMessages replay) {
    return journal.caughtUp().isDone()
        && entityWrites.inFlight(replay.persistenceId()) == null
        && journal.head(replay.persistenceId()).highestSequenceNr()
            < Math.max(1, replay.fromSequenceNr());
  }

  private void writeDirectly(WriteMessages request) {
    var self = self();
    AtomicWrite write;
    try {
      write = preparePersistentBatch(request.messages()).head();
    } catch (RuntimeException e) {
      // An event adapter has failed. Pekko's own implementation treats this as a rejection too.
      WriteReplies.sendResult(request, self, Optional.of(e));
      return;
    }
    var _ =
        write(write)
            .whenComplete(
                (rejected, error) -> {
                  if (error == null) {
                    WriteReplies.sendResult(request, self, rejected);
                  } else {
                    WriteReplies.sendFailure(request, self, error);
                  }
                });
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    var results = new ArrayList<CompletableFuture<Optional<Exception>>>();
    for (var write : writes) {
      results.add(write(write));
    }
    var all =
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
            .<Iterable<Optional<Exception>>>thenApply(
                done -> results.stream().map(CompletableFuture::join).toList());
    return FutureConverters.asScala(all);
  }

  private CompletableFuture<Optional<Exception>> write(AtomicWrite write) {
    List<PersistentRepr> events = CollectionConverters.asJava(write.payload());
    Operation.WriteEvents operation;
    try {
      operation = toOperation(events);
    } catch (RuntimeException e) {
      // The event itself is invalid, so Pekko expects a rejection and not a failure.
      return journal.write(skipSequenceNrs(write)).thenApply(skipped -> Optional.of(e));
    }
    return entityWrites.write(operation);
  }

  private static Object payload(PersistentRepr event) {
    return event.payload() instanceof Tagged tagged ? tagged.payload() : event.payload();
  }

  private static Operation skipSequenceNrs(AtomicWrite rejected) {
    return new Operation.SkipSequenceNrs(
        rejected.persistenceId(), rejected.lowestSequenceNr(), rejected.highestSequenceNr());
  }

  private Operation.WriteEvents toOperation(List<PersistentRepr> events) {
    var first = events.getFirst();
    var bodies = new ArrayList<EventBody>(events.size());
    for (var event : events) {
      if (event.metadata().isDefined()) {
        throw new IllegalArgumentException(
            event.persistenceId() + ": metadata (expected: none, the Raft journal keeps none)");
      }
      bodies.add(
          new EventBody(
              event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp(),
              event.manifest(),
              journal.encryptEvent(payload(event), event.persistenceId(), event.sequenceNr())));
    }
    return new Operation.WriteEvents(
        first.persistenceId(), first.sequenceNr(), first.writerUuid(), bodies);
  }

  /** Returns empty (Pekko's "not rejected") if the operation was applied, otherwise throws. */
  static Optional<Exception> requireApplied(OperationResult operationResult) {
    return switch (operationResult) {
      case OperationResult.Done done -> Optional.empty();
      case OperationResult.Fenced fenced -> throw new WriteFencedException(fenced.currentTerm());
      case OperationResult.OutOfSequence other ->
          throw new IllegalStateException(
              "the entity's events end at "
                  + other.highestSequenceNr()
                  + ": another writer has added events");
    };
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return FutureConverters.asScala(
        journal
            .write(new Operation.DeleteEvents(persistenceId, toSequenceNr))
            .thenAccept(RaftWriteJournal::requireApplied));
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
            () -> replay(persistenceId, fromSequenceNr, toSequenceNr, max, replay),
            context().dispatcher()));
  }

  private void replay(
      String persistenceId, long from, long to, long max, Consumer<PersistentRepr> replay) {
    long last = max > to - from ? to : from + max - 1;
    journal
        .eventsOf(persistenceId, from, last)
        // emptied: retention removed its content
        .filter(event -> !journal.reader().event(event).isEmptied())
        .forEach(event -> replay.accept(toPersistentRepr(event.row())));
  }

  private PersistentRepr toPersistentRepr(EventRow row) {
    return PersistentRepr.apply(
            journal.reader().payload(row),
            row.sequenceNr(),
            row.persistenceId(),
            row.body().adapterManifest(),
            false,
            null,
            row.writer())
        .withTimestamp(row.body().writtenAt());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    CompletionStage<?> pending = entityWrites.inFlight(persistenceId);
    if (pending == null && journal.caughtUp().isDone()) {
      return Future.successful(journal.head(persistenceId).highestSequenceNr());
    }
    // A restarted entity must see the writes of its previous instance, so wait for their results.
    var ready = pending == null ? journal.caughtUp() : pending;
    return FutureConverters.asScala(
        ready
            .handle((result, error) -> journal.caughtUp())
            .thenCompose(caughtUp -> caughtUp)
            .thenApply(done -> journal.head(persistenceId).highestSequenceNr()));
  }
}
