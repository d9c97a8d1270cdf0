package io.skep.entity;

import io.skep.entity.EntityMessage.Decided;
import io.skep.entity.EntityMessage.Envelope;
import io.skep.entity.EntityMessage.Passivate;
import io.skep.entity.EntityMessage.Resume;
import io.skep.model.Decision;
import io.skep.model.Decision.Accepted;
import io.skep.model.Decision.Refused;
import io.skep.model.Recorded;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/**
 * The actor of one entity, with commands {@code C}, events {@code E} and state {@code S}: passes
 * commands to its {@link Decider}, stores the events, and replies.
 *
 * <p>There are no snapshots: an entity either replays its events or, if it may have many, starts
 * from a {@link KnownState} from outside the journal. A failed write stops the actor; the router
 * that sent the pending commands then replies to them.
 */
public final class EventSourcedEntity<C, E, S>
    extends EventSourcedBehavior<EntityMessage<C>, Recorded<E>, S> {
  private final Decider<C, E, S> decider;
  private final @Nullable StateSource<C, S> stateSource;

  /** Null until recovery has completed, and always for an entity that replays its events. */
  private @Nullable CompletableFuture<Optional<S>> initialState;

  private boolean ready;

  private record StateSource<C, S>(KnownState<S> state, ActorContext<EntityMessage<C>> context) {}

  private EventSourcedEntity(
      PersistenceId id, Decider<C, E, S> decider, @Nullable StateSource<C, S> stateSource) {
    super(id);
    this.decider = decider;
    this.stateSource = stateSource;
    this.ready = stateSource == null;
  }

  public static <C, E, S> Behavior<EntityMessage<C>> create(
      PersistenceId id, Decider<C, E, S> decider) {
    return new EventSourcedEntity<>(id, decider, null);
  }

  public static <C, E, S> Behavior<EntityMessage<C>> create(
      PersistenceId id, Decider<C, E, S> decider, KnownState<S> state) {
    return Behaviors.setup(
        context -> new EventSourcedEntity<>(id, decider, new StateSource<>(state, context)));
  }

  @Override
  public Recovery recovery() {
    return stateSource == null ? super.recovery() : Recovery.disabled();
  }

  @Override
  public SignalHandler<S> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), state -> readKnownState())
        .build();
  }

  /**
   * Starts reading the initial state. Must run after recovery, during which the journal waits for
   * the writes of a previous actor, so that the state includes every event up to the sequence
   * number from which this actor continues.
   */
  private void readKnownState() {
    if (stateSource != null) {
      CompletableFuture<Optional<S>> read = stateSource.state().read().toCompletableFuture();
      initialState = read;
      ready = read.isDone();
      if (!ready) {
        stateSource.context().pipeToSelf(read, (state, failure) -> new Resume<>());
      }
    }
  }

  /** Returns Pekko's state, or the initial one before any event; throws if reading that failed. */
  private @Nullable S orInitialState(@Nullable S state) {
    return state != null || initialState == null ? state : initialState.join().orElse(null);
  }

  @Override
  @SuppressWarnings("NullAway") // Pekko allows a null empty state
  public S emptyState() {
    return null;
  }

  /** No snapshots: querying their empty store would take a third of an entity's start time. */
  @Override
  public String snapshotPluginId() {
    return "pekko.persistence.no-snapshot-store";
  }

  @Override
  public CommandHandler<EntityMessage<C>, Recorded<E>, S> commandHandler() {
    return (state, message) ->
        switch (message) {
          case Envelope<C> envelope -> ready ? decide(state, envelope) : Effect().stash();
          case Resume<C> resume -> {
            ready = true;
            yield Effect().unstashAll();
          }
          case Passivate<C> passivate -> Effect().stop();
        };
  }

  private Effect<Recorded<E>, S> decide(S state, Envelope<C> envelope) {
    Decision<E> decision = decider.decide(orInitialState(state), envelope.command());
    return switch (decision) {
      case Accepted<E> accepted -> store(envelope, accepted.events());
      case Refused<E> refused -> {
        envelope
            .replyTo()
            .tell(new Decided(envelope.number(), new CommandResult.Refused(refused.rejection())));
        yield Effect().none();
      }
    };
  }

  private Effect<Recorded<E>, S> store(Envelope<C> envelope, List<E> events) {
    Decided done = new Decided(envelope.number(), new CommandResult.Done(!events.isEmpty()));
    if (events.isEmpty()) {
      envelope.replyTo().tell(done);
      return Effect().none();
    }
    List<Recorded<E>> recorded =
        events.stream().map(event -> new Recorded<>(envelope.meta(), event)).toList();
    return Effect().persist(recorded).thenRun(state -> envelope.replyTo().tell(done));
  }

  @Override
  public EventHandler<S, Recorded<E>> eventHandler() {
    return (state, recorded) ->
        decider.apply(orInitialState(state), recorded.event(), recorded.meta());
  }
}
