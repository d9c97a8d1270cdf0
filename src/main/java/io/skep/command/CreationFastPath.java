package io.skep.command;

import io.skep.entity.CommandResult;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Decision;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A fast path that creates services on the caller's thread, because starting the service's
 * persistent actor, which has no events to recover, costs more than the write. The next command
 * starts the actor. Thread-safe.
 */
public final class CreationFastPath {
  /** The one journal operation that the fast path needs. */
  @FunctionalInterface
  public interface Journal {
    /** Writes the first events of an entity; empty if that must be left to the entity's actor. */
    Optional<CompletionStage<?>> writeFirstEvents(
        String persistenceId, List<?> events, BooleanSupplier hasNoActor);
  }

  private final Journal journal;

  /** The persistence ids of entities with an actor, which must remain their only writer. */
  private final Set<String> entitiesWithActor = ConcurrentHashMap.newKeySet();

  public CreationFastPath(Journal journal) {
    this.journal = journal;
  }

  /** Must be called before the actor of an entity starts. */
  void onActorStarting(String persistenceId) {
    entitiesWithActor.add(persistenceId);
  }

  void onActorStopped(String persistenceId) {
    entitiesWithActor.remove(persistenceId);
  }

  /** Executes the command if it creates a service; returns false if the router must handle it. */
  boolean tryCreate(SwarmView view, EntityRouter.RoutedCommand routed) {
    if (!(routed.command() instanceof ServiceCommand command)
        || routed.answer().isDone()
        || view.service(new ServiceId(routed.id())).isPresent()
        || !(new ServiceDecider(routed.id()).decide(null, command) // null: no state yet
            instanceof Decision.Accepted<ServiceEvent> accepted)
        || accepted.events().isEmpty()) {
      return false;
    }
    String persistenceId = routed.kind().persistenceId(routed.id());
    List<?> events =
        accepted.events().stream().map(event -> new Recorded<>(routed.meta(), event)).toList();
    Optional<CompletionStage<?>> write =
        journal.writeFirstEvents(
            persistenceId, events, () -> !entitiesWithActor.contains(persistenceId));
    write.ifPresent(
        stage -> stage.whenComplete((done, failure) -> routed.answer().complete(outcome(failure))));
    return write.isPresent();
  }

  private static CommandResult outcome(@Nullable Throwable failure) {
    return failure == null
        ? new CommandResult.Done(true) // true: the command has changed something
        : EntityRouter.resultOfFailedWrite(failure);
  }
}
