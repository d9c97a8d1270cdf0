package io.skep.orchestrator.runtime;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.entity.CommandResult;
import io.skep.entity.task.SchedulingRound;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskCommand.SetTaskStatus;
import io.skep.entity.task.TaskRejection.NoAddressLeft;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.PortStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.scheduler.Placements;
import io.skep.scheduler.Placements.Placed;
import io.skep.scheduler.Placements.Waiting;
import io.skep.scheduler.Scheduler;
import io.skep.scheduler.UnreportedReasons;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
 * Assigns pending tasks to nodes, in rounds: the next round begins when the view (the swarm's state
 * in memory) holds the result of the last one. Tasks without a suitable node stay pending with the
 * reason, and are tried again when nodes or resources may have become available.
 */
public final class SchedulerActor extends AbstractBehavior<SchedulerActor.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerActor.class);
  private static final Principal PRINCIPAL = Principal.system("scheduler");
  private static final PortStatus NO_PORTS = new PortStatus(null);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration MAX_SLEEP = Duration.ofMinutes(1);

  public sealed interface Message {}

  private record Changed(SwarmView view, List<LoggedEvent> events) implements Message {}

  private enum Signal implements Message {
    START_ROUND
  }

  private record DeadlinePassed() implements Message {}

  private record RoundExecuted(List<TaskId> unplaced) implements Message {}

  private record Retry(List<TaskId> tasks) implements Message {}

  private final LiveView live;
  private final Commands commands;
  private final SwarmClock clock;
  private final TimerScheduler<Message> timers;
  private final ViewListener listener;
  private final Scheduler scheduler;
  private final UnreportedReasons reasons; // why tasks wait, until stored in their status
  private SwarmView latestView;

  /** The log index that the view must reach before the next round. */
  private long awaitedIndex;

  private boolean roundQueued; // A START_ROUND message is in the mailbox.
  private boolean inFlight; // The commands of a round are still being executed.
  private boolean deadlinePassed; // A task's wait for a particular node has timed out.

  private SchedulerActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      LiveView live,
      Commands commands,
      SwarmClock clock) {
    super(context);
    this.timers = timers;
    this.live = live;
    this.commands = commands;
    this.clock = clock;
    this.listener = (view, events) -> context.getSelf().tell(new Changed(view, events));
    this.latestView = live.addListener(listener);
    this.scheduler = Scheduler.of(latestView, clock.instant(latestView.clockOffset()));
    this.reasons = new UnreportedReasons(scheduler);
    queueRound();
  }

  public static Behavior<Message> create(LiveView live, Commands commands, SwarmClock clock) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SchedulerActor(context, timers, live, commands, clock)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::receive)
        .onSignal(PostStop.class, signal -> stopListening())
        .onSignal(PreRestart.class, signal -> stopListening())
        .build();
  }

  private Behavior<Message> stopListening() {
    live.removeListener(listener);
    return this;
  }

  private Behavior<Message> receive(Message message) {
    switch (message) {
      case Changed changed -> {
        latestView = changed.view();
        scheduler.applyEvents(latestView, changed.events());
      }
      case Signal signal -> {
        roundQueued = false;
        runRound();
      }
      case DeadlinePassed deadline -> deadlinePassed = true;
      case RoundExecuted executed -> {
        inFlight = false;
        awaitedIndex = live.current().index();
        retryLater(executed.unplaced());
      }
      case Retry retry -> retry.tasks().forEach(task -> scheduler.refresh(latestView, task));
    }
    queueRound();
    return this;
  }

  private void retryLater(List<TaskId> unplaced) {
    if (!unplaced.isEmpty()) {
      timers.startSingleTimer(new Retry(unplaced), RETRY_DELAY);
    }
  }

  private void queueRound() {
    boolean hasWork = deadlinePassed || scheduler.hasWork() || !reasons.isEmpty();
    if (!roundQueued && !inFlight && latestView.index() >= awaitedIndex && hasWork) {
      roundQueued = true;
      getContext().getSelf().tell(Signal.START_ROUND);
    }
  }

  private void runRound() {
    if (inFlight) {
      return;
    }
    Instant now = clock.instant();
    // The time by the view's clock, which ignores later jumps of the wall clock.
    Instant viewTime = clock.instant(latestView.clockOffset());
    Placements placements = scheduler.place(viewTime);
    deadlinePassed = false;
    scheduler
        .nextDeadline()
        .map(at -> Collections.min(List.of(Duration.between(viewTime, at), MAX_SLEEP)))
        .ifPresent(wait -> timers.startSingleTimer(new DeadlinePassed(), wait.plusMillis(1)));
    reasons.add(placements.waiting());
    List<Waiting> unplaceable = reasons.take(Batches.MAX_SIZE);
    if (placements.placed().isEmpty() && unplaceable.isEmpty()) {
      return;
    }
    inFlight = true;
    SwarmView view = latestView;
    List<Placed> placed = placements.placed();
    List<Integer> assignmentOrder =
        IntStream.range(0, placed.size()).boxed().collect(Collectors.toCollection(ArrayList::new));
    if (assignmentOrder.size() > Batches.MAX_SIZE) {
      // Sort by node, so that a node gets its tasks in one message instead of one per batch.
      assignmentOrder.sort(Comparator.comparing(position -> placed.get(position).node()));
    }
    CompletionStage<List<TaskId>> unplaced =
        Batches.send(
                assignmentOrder,
                position -> sendAssignment(view, placed.get(position), position, now))
            .thenCombine(
                Batches.send(
                    unplaceable,
                    waiting -> send(view, waiting.task(), reportReason(waiting, now), now)),
                (results, reported) -> results.stream().flatMap(Optional::stream).toList());
    getContext()
        .pipeToSelf(
            unplaced, (list, failure) -> new RoundExecuted(list == null ? List.of() : list));
  }

  private static Optional<TaskId> unplaced(Placed placed, CommandResult commandResult) {
    if (commandResult instanceof CommandResult.Done) {
      return Optional.empty();
    }
    if (noAddressError(commandResult).isEmpty()) {
      LOG.warn("task {} not assigned to node {}: {}", placed.task(), placed.node(), commandResult);
    }
    return Optional.of(placed.task());
  }

  /** Returns the task if it stays unassigned, e.g. because a network has no address left. */
  private CompletionStage<Optional<TaskId>> sendAssignment(
      SwarmView view, Placed placed, int position, Instant now) {
    return send(
            view,
            placed.task(),
            assign(placed, new SchedulingRound(view.index(), position), now),
            now)
        .thenCompose(
            commandResult ->
                noAddressError(commandResult)
                    .map(why -> new Waiting(placed.task(), why))
                    .map(waiting -> send(view, waiting.task(), reportReason(waiting, now), now))
                    .orElseGet(() -> CompletableFuture.completedFuture(commandResult))
                    .thenApply(reported -> unplaced(placed, commandResult)));
  }

  private static Optional<String> noAddressError(CommandResult commandResult) {
    return commandResult instanceof CommandResult.Refused(NoAddressLeft why)
        ? Optional.of(why.message())
        : Optional.empty();
  }

  private CompletionStage<CommandResult> send(
      SwarmView view, TaskId task, TaskCommand command, Instant now) {
    // The cause is the event that last changed the task's desired state.
    long cause = view.task(task).map(Versioned::desiredIndex).orElse(view.index());
    return commands.task(task, command, new Meta(now, PRINCIPAL, Cause.event(cause)));
  }

  private static TaskCommand assign(Placed placed, SchedulingRound schedulingRound, Instant now) {
    String message =
        placed.preassigned()
            ? "scheduler confirmed task can run on preassigned node"
            : "scheduler assigned task to node";
    return placed.assignCommand(status(now, TaskState.ASSIGNED, message, null), schedulingRound);
  }

  private static TaskCommand reportReason(Waiting waiting, Instant now) {
    return new SetTaskStatus(
        status(now, TaskState.PENDING, "pending task scheduling", waiting.error()));
  }

  private static TaskStatus status(
      Instant now, TaskState state, String message, @Nullable String error) {
    return new TaskStatus(now, state, message, error, null, NO_PORTS);
  }
}
