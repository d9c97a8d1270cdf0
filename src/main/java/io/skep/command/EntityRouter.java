package io.skep.command;

import io.skep.entity.CommandResult;
import io.skep.entity.EntityMessage;
import io.skep.entity.EntityMessage.Decided;
import io.skep.entity.EntityMessage.Order;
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
 * Starts an entity when a command for it arrives, forwards the command, and passivates the entity
 * when it is idle.
 *
 * <p>An entity has at most one actor at a time: while one stops, commands for it wait here. Every
 * command is answered, even if its entity or the router stops.
 */
public final class EntityRouter extends AbstractBehavior<EntityRouter.Message> {
  public sealed interface Message {}

  /** A command for an entity; {@code answer} is always completed, never exceptionally. */
  record Route(
      EntityKind kind,
      String id,
      Object command,
      Meta meta,
      CompletableFuture<CommandResult> answer)
      implements Message {}

  private record Answered(Decided decided) implements Message {}

  private record Sweep() implements Message {}

  /** A running entity actor, with its commands in flight and those queued while it stops. */
  private static final class Resident {
    final String key;
    final ActorRef<EntityMessage<Object>> actor;
    final SequencedMap<Long, Route> open = new LinkedHashMap<>();
    final Queue<Route> waiting = new ArrayDeque<>();
    boolean used = true;
    boolean ending;

    Resident(String key, ActorRef<EntityMessage<Object>> actor) {
      this.key = key;
      this.actor = actor;
    }
  }

  /** Above this number of idle entities, the least recently used are passivated early. */
  private static final int MOST_IDLE = 20_000;

  private final int maximumWaiting;
  private final SequencedSet<Resident> idle = new LinkedHashSet<>();
  private final PendingAnswers open;
  private final ViewStates states;
  private final FirstWrites first;
  private final ActorRef<Decided> answers;
  private final Map<String, Resident> residents = new HashMap<>();
  private final Map<Long, Resident> byOrder = new HashMap<>();
  private final Map<ActorRef<?>, Resident> byActor = new HashMap<>();
  private long lastNumber;

  private EntityRouter(
      ActorContext<Message> context,
      int maximumWaiting,
      PendingAnswers open,
      ViewStates states,
      FirstWrites first) {
    super(context);
    this.first = first;
    this.states = states;
    this.maximumWaiting = maximumWaiting;
    this.open = open;
    this.answers = context.messageAdapter(Decided.class, Answered::new);
  }

  /**
   * Creates the router.
   *
   * @param idle how long an unused entity stays active; up to twice as long, and shorter if more
   *     than 20,000 are idle
   * @param maximumWaiting how many commands may be pending for one entity; further ones fail as
   *     unavailable
   * @param open the pending results, which are completed when this router stops
   * @param states supplies the initial states of entities
   * @param first is notified of which entities have an actor
   */
  public static Behavior<Message> create(
      Duration idle,
      int maximumWaiting,
      PendingAnswers open,
      ViewStates states,
      FirstWrites first) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(new Sweep(), idle);
                  return new EntityRouter(context, maximumWaiting, open, states, first);
                }));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Route.class, this::route)
        .onMessage(Answered.class, this::answer)
        .onMessage(Sweep.class, sweep -> passivateIdle())
        .onSignal(ChildFailed.class, failed -> ended(failed.getRef(), failed.getCause()))
        .onSignal(Terminated.class, ended -> ended(ended.getRef(), null))
        .onSignal(PostStop.class, stopped -> stopped())
        .build();
  }

  private Behavior<Message> route(Route route) {
    String key = route.kind().persistenceId(route.id());
    Resident resident = residents.computeIfAbsent(key, missing -> start(missing, route));
    resident.used = true;
    if (resident.open.size() + resident.waiting.size() >= maximumWaiting) {
      route
          .answer()
          .complete(
              new CommandResult.Unavailable(
                  key + ": " + maximumWaiting + " commands are under way already"));
    } else if (resident.ending) {
      resident.waiting.add(route);
    } else {
      order(resident, route);
    }
    return this;
  }

  @SuppressWarnings("unchecked") // the kind determines both the command type and the behavior
  private Resident start(String key, Route route) {
    Behavior<EntityMessage<Object>> behavior =
        (Behavior<EntityMessage<Object>>) EntityActors.behavior(route.kind(), route.id(), states);
    first.starting(key);
    ActorRef<EntityMessage<Object>> actor =
        getContext().spawnAnonymous(behavior, DispatcherSelector.sameAsParent());
    getContext().watch(actor);
    Resident resident = new Resident(key, actor);
    byActor.put(actor, resident);
    return resident;
  }

  private void order(Resident resident, Route route) {
    long number = ++lastNumber;
    idle.remove(resident);
    resident.open.put(number, route);
    byOrder.put(number, resident);
    resident.actor.tell(new Order<>(number, route.command(), route.meta(), answers));
  }

  private Behavior<Message> answer(Answered answered) {
    Resident resident = byOrder.remove(answered.decided().number());
    if (resident != null) {
      Route route = resident.open.remove(answered.decided().number());
      if (route != null) {
        route.answer().complete(answered.decided().outcome());
      }
      if (resident.open.isEmpty() && idle.add(resident) && idle.size() > MOST_IDLE) {
        passivate(idle.getFirst());
      }
    }
    return this;
  }

  private Behavior<Message> passivateIdle() {
    for (Resident resident : residents.values()) {
      if (!resident.used && !resident.ending && resident.open.isEmpty()) {
        passivate(resident);
      }
      resident.used = false;
    }
    return this;
  }

  private void passivate(Resident resident) {
    idle.remove(resident);
    resident.ending = true;
    resident.actor.tell(new Passivate<>());
  }

  private Behavior<Message> ended(ActorRef<Void> actor, @Nullable Throwable why) {
    Resident gone = byActor.remove(actor);
    if (gone == null) {
      return this;
    }
    residents.remove(gone.key);
    first.stopped(gone.key);
    idle.remove(gone);
    gone.open.keySet().forEach(byOrder::remove);
    List<Route> waiting = new ArrayList<>();
    CommandResult outcome = failed(why);
    if (outcome instanceof CommandResult.Refused && !gone.open.isEmpty()) {
      // The journal refused only the first write. The later commands never ran, so they are resent.
      waiting.addAll(gone.open.values());
      waiting.removeFirst().answer().complete(outcome);
    } else {
      gone.open.values().forEach(route -> route.answer().complete(outcome));
    }
    waiting.addAll(gone.waiting);
    waiting.forEach(this::route);
    return this;
  }

  private Behavior<Message> stopped() {
    open.close();
    return this;
  }

  /** The outcome of a command whose write has failed. */
  static CommandResult failed(@Nullable Throwable why) {
    Throwable root = root(why);
    return root instanceof Rejection refusal
        ? new CommandResult.Refused(refusal)
        : new CommandResult.Unavailable(reason(root));
  }

  private static @Nullable Throwable root(@Nullable Throwable why) {
    Throwable root = why;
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
