package io.skep.command;

import io.skep.entity.CommandResult;
import io.skep.entity.EntityMessage;
import io.skep.entity.EntityMessage.Decided;
import io.skep.entity.EntityMessage.Envelope;
import io.skep.entity.EntityMessage.Passivate;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Rejection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Starts the actor of an entity (a service, task, node, ...) when a command for it arrives,
 * forwards the command, and passivates the actor when it is idle.
 *
 * <p>An entity has at most one actor at a time: while one stops, commands for it wait here. Every
 * command is answered, even if its entity or the router stops.
 */
public final class EntityRouter extends AbstractBehavior<EntityRouter.Message> {
  public sealed interface Message {}

  /** A command for an entity; {@code answer} is always completed, never exceptionally. */
  record RoutedCommand(
      EntityKind kind,
      String id,
      Object command,
      Meta meta,
      CompletableFuture<CommandResult> answer)
      implements Message {}

  // An entity's reply to a numbered command.
  private record Answered(Decided decided) implements Message {}

  private record Sweep() implements Message {}

  /** A running entity actor, with its commands in flight and those queued while it stops. */
  private static final class ActiveEntity {
    final String key;
    final ActorRef<EntityMessage<Object>> actor;
    final SequencedMap<Long, RoutedCommand> inFlight = new LinkedHashMap<>();
    final Queue<RoutedCommand> queued = new ArrayDeque<>();
    boolean usedSinceSweep = true;
    boolean stopping;

    ActiveEntity(String key, ActorRef<EntityMessage<Object>> actor) {
      this.key = key;
      this.actor = actor;
    }
  }

  /** Above this number of idle entities, the least recently used are passivated early. */
  private static final int MAX_IDLE_ENTITIES = 20_000;

  private final int maxPending;
  private final SequencedSet<ActiveEntity> idle = new LinkedHashSet<>();
  private final PendingResults pendingResults; // completes open answers when closed
  private final InitialEntityStates initialStates; // spares actors a replay of events
  private final CreationFastPath creationFastPath; // creates services without an actor
  private final ActorRef<Decided> replyAdapter;
  private final Map<String, ActiveEntity> entities = new HashMap<>();
  private final Map<Long, ActiveEntity> byCommandNumber = new HashMap<>();
  private final Map<ActorRef<?>, ActiveEntity> byActor = new HashMap<>();
  private long lastNumber;

  private EntityRouter(
      ActorContext<Message> context,
      int maxPending,
      PendingResults pendingResults,
      InitialEntityStates initialStates,
      CreationFastPath creationFastPath) {
    super(context);
    this.creationFastPath = creationFastPath;
    this.initialStates = initialStates;
    this.maxPending = maxPending;
    this.pendingResults = pendingResults;
    this.replyAdapter = context.messageAdapter(Decided.class, Answered::new);
  }

  /**
   * Creates the router. An unused entity stays active for up to twice the {@code idleTimeout}.
   * Commands beyond {@code maxPending} for one entity fail as unavailable.
   */
  public static Behavior<Message> create(
      Duration idleTimeout,
      int maxPending,
      PendingResults pendingResults,
      InitialEntityStates initialStates,
      CreationFastPath creationFastPath) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(new Sweep(), idleTimeout);
                  return new EntityRouter(
                      context, maxPending, pendingResults, initialStates, creationFastPath);
                }));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(RoutedCommand.class, this::route)
        .onMessage(Answered.class, this::onDecided)
        .onMessage(Sweep.class, sweep -> passivateIdle())
        .onSignal(ChildFailed.class, failed -> onEntityStopped(failed.getRef(), failed.getCause()))
        .onSignal(Terminated.class, terminated -> onEntityStopped(terminated.getRef(), null))
        .onSignal(PostStop.class, stopped -> onRouterStopped())
        .build();
  }

  private Behavior<Message> route(RoutedCommand routed) {
    String key = routed.kind().persistenceId(routed.id());
    ActiveEntity entity = entities.computeIfAbsent(key, missing -> start(missing, routed));
    entity.usedSinceSweep = true;
    if (entity.inFlight.size() + entity.queued.size() >= maxPending) {
      routed
          .answer()
          .complete(
              new CommandResult.Unavailable(
                  key + ": " + maxPending + " commands are under way already"));
    } else if (entity.stopping) {
      entity.queued.add(routed);
    } else {
      forward(entity, routed);
    }
    return this;
  }

  @SuppressWarnings("unchecked") // the kind determines both the command type and the behavior
  private ActiveEntity start(String key, RoutedCommand routed) {
    Behavior<EntityMessage<Object>> behavior =
        (Behavior<EntityMessage<Object>>)
            EntityActors.behavior(routed.kind(), routed.id(), initialStates);
    creationFastPath.onActorStarting(key);
    ActorRef<EntityMessage<Object>> actor =
        getContext().spawnAnonymous(behavior, DispatcherSelector.sameAsParent());
    getContext().watch(actor);
    ActiveEntity entity = new ActiveEntity(key, actor);
    byActor.put(actor, entity);
    return entity;
  }

  private void forward(ActiveEntity entity, RoutedCommand routed) {
    long number = ++lastNumber;
    idle.remove(entity);
    entity.inFlight.put(number, routed);
    byCommandNumber.put(number, entity);
    entity.actor.tell(new Envelope<>(number, routed.command(), routed.meta(), replyAdapter));
  }

  private Behavior<Message> onDecided(Answered answered) {
    ActiveEntity entity = byCommandNumber.remove(answered.decided().number());
    if (entity != null) {
      RoutedCommand routed = entity.inFlight.remove(answered.decided().number());
      if (routed != null) {
        routed.answer().complete(answered.decided().outcome());
      }
      if (entity.inFlight.isEmpty() && idle.add(entity) && idle.size() > MAX_IDLE_ENTITIES) {
        passivate(idle.getFirst());
      }
    }
    return this;
  }

  private Behavior<Message> passivateIdle() {
    for (ActiveEntity entity : entities.values()) {
      if (!entity.usedSinceSweep && !entity.stopping && entity.inFlight.isEmpty()) {
        passivate(entity);
      }
      entity.usedSinceSweep = false;
    }
    return this;
  }

  private void passivate(ActiveEntity entity) {
    idle.remove(entity);
    entity.stopping = true;
    entity.actor.tell(new Passivate<>());
  }

  private Behavior<Message> onEntityStopped(ActorRef<Void> actor, @Nullable Throwable cause) {
    ActiveEntity entity = byActor.remove(actor);
    if (entity == null) {
      return this;
    }
    entities.remove(entity.key);
    creationFastPath.onActorStopped(entity.key);
    idle.remove(entity);
    entity.inFlight.keySet().forEach(byCommandNumber::remove);
    List<RoutedCommand> toResend = new ArrayList<>();
    CommandResult outcome = resultOfFailedWrite(cause);
    if (outcome instanceof CommandResult.Refused && !entity.inFlight.isEmpty()) {
      // The journal refused only the first write. The later commands never ran, so they are resent.
      toResend.addAll(entity.inFlight.values());
      toResend.removeFirst().answer().complete(outcome);
    } else {
      entity.inFlight.values().forEach(routed -> routed.answer().complete(outcome));
    }
    toResend.addAll(entity.queued);
    toResend.forEach(this::route);
    return this;
  }

  private Behavior<Message> onRouterStopped() {
    pendingResults.close();
    return this;
  }

  static CommandResult resultOfFailedWrite(@Nullable Throwable cause) {
    Throwable root = rootCause(cause);
    return root instanceof Rejection refusal
        ? new CommandResult.Refused(refusal)
        : new CommandResult.Unavailable(reason(root));
  }

  private static @Nullable Throwable rootCause(@Nullable Throwable cause) {
    Throwable root = cause;
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  private static String reason(@Nullable Throwable root) {
    String message = root == null ? null : root.getMessage();
    return message == null ? "the journal could not store the write" : message;
  }
}
