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

/** Writes the events of entities, and knows for which a write is under way. Thread-safe. */
final class EntityWrites {
  private final RaftJournal journal;
  private final Map<String, CompletableFuture<?>> underWay = new ConcurrentHashMap<>();

  /** Tells a repeated write from that of another writer; see {@link Applier#settled}. */
  private final String writer = UUID.randomUUID().toString();

  private final AtomicLong begun = new AtomicLong();

  EntityWrites(RaftJournal journal) {
    this.journal = journal;
  }

  /** The last write of an entity, unless it has ended. */
  @Nullable CompletableFuture<?> underWay(String persistenceId) {
    return underWay.get(persistenceId);
  }

  CompletableFuture<Optional<Exception>> write(Operation.WriteEvents operation) {
    CompletableFuture<Optional<Exception>> done =
        journal.write(operation).thenApply(RaftWriteJournal::accepted);
    underWay.put(operation.persistenceId(), done);
    return done.whenComplete((result, error) -> underWay.remove(operation.persistenceId(), done));
  }

  /** See {@link SwarmJournal#begin}. */
  Optional<CompletionStage<?>> begin(
      String persistenceId, List<?> events, BooleanSupplier hasNoActor) {
    CompletableFuture<Void> claim = new CompletableFuture<>();
    if (!journal.caughtUp().isDone() || underWay.putIfAbsent(persistenceId, claim) != null) {
      return Optional.empty();
    }
    CompletableFuture<?> done = CompletableFuture.completedFuture(null);
    try {
      if (!hasNoActor.getAsBoolean() || journal.head(persistenceId).highest() > 0) {
        return Optional.empty();
      }
      done = write(first(persistenceId, events));
      return Optional.of(done);
    } catch (RuntimeException invalid) {
      return Optional.of(CompletableFuture.failedFuture(invalid));
    } finally {
      underWay.remove(persistenceId, claim);
      var _ = done.whenComplete((result, error) -> claim.complete(null));
    }
  }

  private Operation.WriteEvents first(String persistenceId, List<?> events) {
    List<EventBody> bodies = new ArrayList<>(events.size());
    for (Object event : events) {
      PayloadBody sealed = journal.sealEvent(event, persistenceId, bodies.size() + 1L);
      bodies.add(new EventBody(System.currentTimeMillis(), "", sealed));
    }
    return new Operation.WriteEvents(
        persistenceId, 1, writer + "-" + begun.incrementAndGet(), bodies);
  }
}
