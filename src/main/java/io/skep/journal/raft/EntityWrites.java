package io.skep.journal.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Writes the events of entities, and tracks each entity's write in flight. Thread-safe. */
final class EntityWrites {
  private final RaftJournal journal;
  private final Map<String, CompletableFuture<?>> inFlight = new ConcurrentHashMap<>();

  /** The prefix of writer ids, which distinguish a retried write from another writer's. */
  private final String writerPrefix = UUID.randomUUID().toString();

  private final AtomicLong writerCounter = new AtomicLong();

  EntityWrites(RaftJournal journal) {
    this.journal = journal;
  }

  @Nullable CompletableFuture<?> inFlight(String persistenceId) {
    return inFlight.get(persistenceId);
  }

  CompletableFuture<Optional<Exception>> write(Operation.WriteEvents operation) {
    CompletableFuture<Optional<Exception>> done =
        journal.write(operation).thenApply(RaftWriteJournal::requireApplied);
    inFlight.put(operation.persistenceId(), done);
    return done.whenComplete((result, error) -> inFlight.remove(operation.persistenceId(), done));
  }

  /**
   * Writes the first events of a new entity without starting its actor. Returns empty, and writes
   * nothing, if the entity has events or an actor, or if the journal has not caught up.
   */
  Optional<CompletionStage<?>> writeFirstEvents(
      String persistenceId, List<?> events, BooleanSupplier hasNoActor) {
    // The claim counts as a write in flight, so an actor that starts now waits to recover.
    CompletableFuture<Void> claim = new CompletableFuture<>();
    if (!journal.caughtUp().isDone() || inFlight.putIfAbsent(persistenceId, claim) != null) {
      return Optional.empty();
    }
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    try {
      if (!hasNoActor.getAsBoolean() || journal.head(persistenceId).highestSequenceNr() > 0) {
        return Optional.empty();
      }
      done = write(firstWrite(persistenceId, events));
      return Optional.of(done);
    } catch (RuntimeException failure) {
      return Optional.of(CompletableFuture.failedFuture(failure));
    } finally {
      inFlight.remove(persistenceId, claim);
      var _ = done.whenComplete((result, error) -> claim.complete(null));
    }
  }

  private Operation.WriteEvents firstWrite(String persistenceId, List<?> events) {
    List<EventBody> bodies = new ArrayList<>(events.size());
    for (Object event : events) {
      PayloadBody encrypted = journal.encryptEvent(event, persistenceId, bodies.size() + 1L);
      bodies.add(new EventBody(System.currentTimeMillis(), "", encrypted));
    }
    return new Operation.WriteEvents(
        persistenceId, 1, writerPrefix + "-" + writerCounter.incrementAndGet(), bodies);
  }
}
