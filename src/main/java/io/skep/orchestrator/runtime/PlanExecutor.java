package io.skep.orchestrator.runtime;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.entity.CommandResult;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.orchestrator.AffectedKeysListener;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor that runs one {@link Planner} and sends the commands of its plans, task creations first.
 * A key identifies the object that a plan is for. Each key has at most one plan in progress, and is
 * planned again once the view (the swarm's state) shows that plan's outcome. The plans in progress
 * are the actor's only state.
 */
public final class PlanExecutor<K> extends AbstractBehavior<PlanExecutor.Message<K>> {
  private static final Duration NO_EFFECT_RETRY_DELAY = Duration.ofSeconds(1);

  /** With this many commands in flight, only small plans start. */
  private static final int MAX_IN_FLIGHT = 2 * Batches.MAX_SIZE;

  private static final int SMALL_PLAN_SIZE = 20;

  /**
   * With more tasks than this in the swarm, planning pauses for {@link #PAUSE_FACTOR} times as long
   * as it took, so that changes accumulate. Otherwise each task event would trigger a plan, and
   * each plan scans all tasks of its object.
   */
  private static final int MANY_TASKS = 2_000;

  private static final int PAUSE_FACTOR = 9;
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  /** Replaces the actor's own log, which must not be used on the threads of command callbacks. */
  private static final Logger LOG = LoggerFactory.getLogger(PlanExecutor.class);

  public sealed interface Message<K> {}

  private record KeysAffected<K>(Set<K> keys) implements Message<K> {}

  private record PlanDirty<K>() implements Message<K> {}

  private record Due<K>(K key) implements Message<K> {}

  private record Retry<K>(K key) implements Message<K> {}

  private record CreationsDone<K>(K key, Plan plan, long clockOffset, boolean changed)
      implements Message<K> {}

  private record Executed<K>(K key, boolean changed) implements Message<K> {}

  private final Planner<K> planner;
  private final LiveView liveView;
  private final Commands commands;
  private final LongSupplier committedIndex;
  private final SwarmClock clock;
  private final TimerScheduler<Message<K>> timers;
  private final ViewListener listener;
  private final Set<K> dirty = new LinkedHashSet<>();

  /** The keys whose plans are being executed, each with its batch size. */
  private final Map<K, Integer> inFlight = new HashMap<>();

  /** The keys whose large plans wait for fewer commands in flight; they are then planned again. */
  private final SequencedSet<K> postponed = new LinkedHashSet<>();

  private int commandsInFlight;
  private boolean isPlanningQueued;

  private PlanExecutor(
      ActorContext<Message<K>> context,
      TimerScheduler<Message<K>> timers,
      Planner<K> planner,
      LiveView liveView,
      Commands commands,
      LongSupplier committedIndex,
      SwarmClock clock) {
    super(context);
    this.planner = planner;
    this.liveView = liveView;
    this.commands = commands;
    this.committedIndex = committedIndex;
    this.clock = clock;
    this.timers = timers;
    AffectedKeysListener<K> affected =
        new AffectedKeysListener<>(
            planner, keys -> context.getSelf().tell(new KeysAffected<>(keys)));
    this.listener = affected;
    dirty.addAll(planner.allKeys(affected.listenTo(liveView)));
    planSoon();
  }

  /** Creates the actor; the supplier returns the log index of the last committed event. */
  public static <K> Behavior<Message<K>> create(
      Planner<K> planner,
      LiveView liveView,
      Commands commands,
      LongSupplier committedIndex,
      SwarmClock clock) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new PlanExecutor<>(
                        context, timers, planner, liveView, commands, committedIndex, clock)));
  }

  @Override
  public Receive<Message<K>> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::receive)
        .onSignal(PostStop.class, signal -> stopListening())
        .onSignal(PreRestart.class, signal -> stopListening())
        .build();
  }

  private Behavior<Message<K>> stopListening() {
    liveView.removeListener(listener);
    return this;
  }

  private Behavior<Message<K>> receive(Message<K> message) {
    switch (message) {
      case KeysAffected<K> affected -> {
        dirty.addAll(affected.keys());
        planSoon();
      }
      case PlanDirty<K> planDirty -> planDirty();
      case Due<K> due -> {
        dirty.add(due.key());
        planSoon();
      }
      case Retry<K> retry -> retry(retry.key());
      case CreationsDone<K> created -> sendRemaining(created);
      case Executed<K> executed -> onExecuted(executed);
    }
    return this;
  }

  /** Queues planning behind the pending messages, so that many changes lead to one plan. */
  private void planSoon() {
    if (!isPlanningQueued && !dirty.isEmpty()) {
      isPlanningQueued = true;
      getContext().getSelf().tell(new PlanDirty<>());
    }
  }

  private void planDirty() {
    long startNanos = System.nanoTime();
    List<K> ready =
        dirty.stream()
            .filter(key -> !inFlight.containsKey(key) && !postponed.contains(key))
            .toList();
    ready.forEach(this::plan);
    isPlanningQueued = !ready.isEmpty() && liveView.current().tasks().size() > MANY_TASKS;
    if (isPlanningQueued) {
      timers.startSingleTimer(
          new PlanDirty<>(),
          Duration.ofNanos(
              Math.min(PAUSE_FACTOR * (System.nanoTime() - startNanos), MAX_PAUSE.toNanos())));
    }
  }

  private void plan(K key) {
    timers.cancel(key);
    dirty.remove(key);
    SwarmView view = clock.shiftToWallClock(liveView.current()); // corrects for clock jumps
    Instant now = clock.instant(view.clockOffset());
    Plan plan;
    try {
      plan = planner.plan(view, key, now);
    } catch (RuntimeException e) {
      // Do not let the actor fail: it would lose track of commands in progress, and repeat them.
      LOG.error("planning for {} failed; will retry", key, e);
      retryLater(key);
      return;
    }
    if (plan.commands().isEmpty()) {
      if (plan.wakeAt() != null) {
        Instant latest = now.plus(Plan.MAX_WAKE_DELAY);
        Duration wait =
            Duration.between(now, plan.wakeAt().isAfter(latest) ? latest : plan.wakeAt());
        timers.startSingleTimer(
            key, new Due<>(key), wait.isNegative() ? Duration.ZERO : wait.plusMillis(1));
      }
      return;
    }
    execute(key, plan, planner.revision(view, key), view.clockOffset());
  }

  private void execute(K key, Plan plan, long revision, long clockOffset) {
    int batch = Math.min(plan.commands().size(), Batches.MAX_SIZE);
    if (batch > SMALL_PLAN_SIZE && commandsInFlight >= MAX_IN_FLIGHT) {
      postponed.add(key);
      return;
    }
    inFlight.put(key, batch);
    commandsInFlight += batch;
    List<PlannedCommand> creating =
        plan.commands().stream().filter(PlannedCommand::creates).toList();
    // Stop creating tasks once the spec changes, as when a mistyped replica count is corrected.
    BooleanSupplier isCurrent = () -> planner.revision(liveView.current(), key) == revision;
    getContext()
        .pipeToSelf(
            sendAndGetEffects(creating, clockOffset, isCurrent),
            (effects, failure) ->
                effects != null && effects.size() < creating.size()
                    ? new Executed<>(key, true)
                    : new CreationsDone<>(key, plan, clockOffset, hadEffect(effects)));
  }

  private void sendRemaining(CreationsDone<K> created) {
    List<PlannedCommand> rest =
        created.plan().commands().stream().filter(command -> !command.creates()).toList();
    getContext()
        .pipeToSelf(
            sendAndGetEffects(rest, created.clockOffset(), () -> true),
            (effects, failure) ->
                new Executed<>(created.key(), created.changed() || hadEffect(effects)));
  }

  private static boolean hadEffect(@Nullable List<Boolean> effects) {
    return effects != null && effects.contains(true);
  }

  /** Plans again immediately, or after a delay if the last plan had no effect. */
  private void onExecuted(Executed<K> executed) {
    commandsInFlight -= Objects.requireNonNullElse(inFlight.remove(executed.key()), 0);
    while (commandsInFlight < MAX_IN_FLIGHT && !postponed.isEmpty()) {
      plan(postponed.removeFirst());
    }
    if (executed.changed()) {
      dirty.add(executed.key());
      planSoon();
    } else {
      LOG.warn("the plan for {} had no effect; will retry", executed.key());
      retryLater(executed.key());
    }
  }

  private void retryLater(K key) {
    timers.startSingleTimer(key, new Retry<>(key), NO_EFFECT_RETRY_DELAY);
  }

  /** Waits for all committed events first, as an "unavailable" command may have been stored. */
  private void retry(K key) {
    getContext()
        .pipeToSelf(
            liveView.whenReached(committedIndex.getAsLong()), (seen, failure) -> new Due<>(key));
  }

  private CompletionStage<List<Boolean>> sendAndGetEffects(
      List<PlannedCommand> planned, long clockOffset, BooleanSupplier shouldContinue) {
    return Batches.send(
        planned,
        Batches.sizeFor(planned),
        shouldContinue,
        command ->
            send(command, clockOffset).thenApply(result -> logAndCheckEffect(command, result)));
  }

  /** Uses the plan's clock offset (the sum of wall-clock jumps), as commands may contain times. */
  private CompletionStage<CommandResult> send(PlannedCommand plannedCommand, long clockOffset) {
    Meta meta =
        new Meta(
            clock.instant(clockOffset),
            Principal.system(planner.name()),
            plannedCommand.recordedCause(),
            null,
            clockOffset);
    return PlannedCommands.send(commands, plannedCommand, meta);
  }

  private static boolean logAndCheckEffect(
      PlannedCommand plannedCommand, CommandResult commandResult) {
    return switch (commandResult) {
      case CommandResult.Done done -> done.changed();
      case CommandResult.Refused refused -> {
        LOG.warn("{} was refused: {}", plannedCommand, refused.why().message());
        yield false;
      }
      case CommandResult.Unavailable unavailable -> {
        LOG.warn("{} could not be stored: {}", plannedCommand, unavailable.reason());
        yield false;
      }
    };
  }
}
