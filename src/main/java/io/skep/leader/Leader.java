package io.skep.leader;

import io.skep.command.Commands;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the leader's actors while this node is the Raft leader: the event-sourced entities and the
 * control loops ({@link Duties}). The actors of a new term start only after those of the previous
 * term have stopped, so that all writes carry the term in which they were decided.
 */
public final class Leader extends AbstractBehavior<Leader.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);

  public sealed interface Message {}

  public record BecameLeader(long term) implements Message {}

  /** This node is no longer the leader in this term. */
  public record StepDown(long term) implements Message {}

  /** This node is shutting down. The future completes when the leader's actors have stopped. */
  public record Shutdown(CompletableFuture<Void> ended) implements Message {}

  private record Restart() implements Message {}

  private record WritesSettled(long term, @Nullable Throwable failure) implements Message {}

  public interface Writes {
    /**
     * Completes when each earlier write by this node has a known result, and this node's copy of
     * the swarm's state includes all committed events.
     */
    CompletionStage<?> settled();
  }

  private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

  private final Function<Long, Behavior<Void>> termBehavior;
  private final LeaderCommands commands;
  private final Writes writes;
  private @Nullable ActorRef<Void> termActors;
  private long runningTerm; // the term of termActors
  private long leaderTerm; // the term in which this node leads; 0 if none
  private long settlingTerm; // the term that waits for earlier writes; 0 if none
  private boolean stopRequested;
  private @Nullable CompletableFuture<Void> shutdown;

  private Leader(
      ActorContext<Message> context,
      Function<Long, Behavior<Void>> termBehavior,
      LeaderCommands commands,
      Writes writes) {
    super(context);
    this.termBehavior = termBehavior;
    this.commands = commands;
    this.writes = writes;
  }

  /**
   * Creates the actor. {@code termBehavior} creates the behavior that runs during a term, which
   * must register its {@link Commands} with {@code commands}. A term starts only after this node's
   * earlier writes are visible, because its actors would otherwise repeat the same decisions.
   */
  public static Behavior<Message> create(
      Function<Long, Behavior<Void>> termBehavior, LeaderCommands commands, Writes writes) {
    return Behaviors.setup(context -> new Leader(context, termBehavior, commands, writes));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(BecameLeader.class, this::lead)
        .onMessage(StepDown.class, this::stepDown)
        .onMessage(Shutdown.class, this::shutDown)
        .onMessage(Restart.class, restart -> startTerm())
        .onMessage(WritesSettled.class, this::onWritesSettled)
        .onSignal(Terminated.class, ended -> onTermActorsStopped())
        .build();
  }

  private Behavior<Message> lead(BecameLeader message) {
    if (message.term() > leaderTerm && shutdown == null) {
      leaderTerm = message.term();
      endTerm();
      return startTerm();
    }
    return this;
  }

  private Behavior<Message> stepDown(StepDown message) {
    if (leaderTerm <= message.term()) {
      leaderTerm = 0;
      endTerm();
    }
    return this;
  }

  private Behavior<Message> shutDown(Shutdown message) {
    shutdown = message.ended();
    leaderTerm = 0;
    endTerm();
    if (termActors == null) {
      shutdown.complete(null);
    }
    return this;
  }

  /** Waits for pending writes, then starts the actors. No new writes begin between terms. */
  private Behavior<Message> startTerm() {
    if (termActors == null && leaderTerm > 0 && settlingTerm != leaderTerm) {
      long term = leaderTerm;
      settlingTerm = term;
      getContext()
          .pipeToSelf(writes.settled(), (ignored, failure) -> new WritesSettled(term, failure));
    }
    return this;
  }

  private Behavior<Message> onWritesSettled(WritesSettled settled) {
    if (settled.term() == settlingTerm) {
      settlingTerm = 0;
    }
    if (settled.failure() != null) {
      LOG.info("cannot lead in term {}: {}", settled.term(), settled.failure());
    } else if (termActors == null && settled.term() == leaderTerm) {
      runningTerm = leaderTerm;
      ActorRef<Void> started = getContext().spawnAnonymous(termBehavior.apply(runningTerm));
      getContext().watch(started);
      termActors = started;
    }
    return this;
  }

  private void endTerm() {
    commands.setTarget(null);
    if (termActors != null) {
      stopRequested = true;
      getContext().stop(termActors);
    }
  }

  private Behavior<Message> onTermActorsStopped() {
    boolean failed = !stopRequested;
    termActors = null;
    stopRequested = false;
    commands.setTarget(null);
    if (shutdown != null) {
      shutdown.complete(null);
      return this;
    }
    if (failed) {
      LOG.error("the leader's actors of term {} have failed", runningTerm);
      getContext().scheduleOnce(RESTART_DELAY, getContext().getSelf(), new Restart());
      return this;
    }
    return startTerm();
  }
}
