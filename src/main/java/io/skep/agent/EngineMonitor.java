package io.skep.agent;

import io.skep.agent.TaskMessage.Word;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineEvent;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineWatcher;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that watches the Docker Engine for the agent: whether it responds, its description, and
 * container events. Also lists all containers at intervals, because events can be missed.
 */
final class EngineMonitor extends AbstractBehavior<EngineMonitor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(EngineMonitor.class);

  /** The retry delay for a volume driver that has not responded yet. */
  private static final Duration DRIVER_START = Duration.ofSeconds(2);

  /**
   * The engine counts as hung if it neither describes itself nor sends an event for this long.
   * Describing needs containerd too, and an engine that is merely busy still sends events.
   */
  static final Duration HANGS_AFTER = Duration.ofSeconds(20);

  /** How soon the engine is checked after new assignments or after a failed check. */
  private static final Duration CHECK_SOON = Duration.ofSeconds(5);

  sealed interface Command {}

  record Sweep() implements Command {}

  /** Tasks have been assigned: check soon that the engine responds. */
  record Busy() implements Command {}

  /** Stop and remove a container that belongs to no task, unless a task has renamed it since. */
  record Clear(String container) implements Command {}

  /** Remove the networks that were created for tasks, except those with these IDs. */
  record KeepNetworks(Set<String> ids) implements Command {}

  private record Kept(boolean all) implements Command {}

  private record Described(NodeDescription description) implements Command {}

  /** The request for the engine's description has completed; {@code failure} is null on success. */
  private record Answered(@Nullable Throwable failure) implements Command {}

  private record Connected() implements Command {}

  private record Changed() implements Command {}

  private record Told(EngineEvent event) implements Command {}

  private record Broken(Throwable why) implements Command {}

  private record Listed(List<ContainerSummary> containers) implements Command {}

  private record Cleared(String container) implements Command {}

  private record Failed(String what, Throwable why) implements Command {}

  private enum Tick implements Command {
    WATCH,
    DESCRIBE,
    CHECK,
    SILENCE,
    SWEEP
  }

  private final NodeId node;
  private final Engine engine;
  private final NodeVolumes volumes;
  private final EngineCalls calls;
  private final AgentSettings settings;
  private final ActorRef<AgentMessage> agent;
  private final TimerScheduler<Command> timers;
  private @Nullable NodeDescription description;
  private boolean connected;
  private int unanswered;

  private @Nullable NodeCondition condition;

  /** The networks to keep while the removal of the others is incomplete; otherwise null. */
  private @Nullable Set<String> keeping;

  private EngineMonitor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeId node,
      Engine engine,
      NodeVolumes volumes,
      EngineCalls calls,
      AgentSettings settings,
      ActorRef<AgentMessage> agent) {
    super(context);
    this.volumes = volumes;
    this.timers = timers;
    this.node = node;
    this.engine = engine;
    this.calls = calls;
    this.settings = settings;
    this.agent = agent;
  }

  static Behavior<Command> create(
      NodeId node,
      Engine engine,
      NodeVolumes volumes,
      EngineCalls calls,
      AgentSettings settings,
      ActorRef<AgentMessage> agent) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  EngineMonitor monitor =
                      new EngineMonitor(
                          context, timers, node, engine, volumes, calls, settings, agent);
                  timers.startTimerWithFixedDelay(Tick.DESCRIBE, settings.describe());
                  timers.startTimerWithFixedDelay(Tick.SWEEP, settings.sweep());
                  timers.startSingleTimer(Tick.CHECK, CHECK_SOON);
                  monitor.watch();
                  return monitor;
                }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, this::onTick)
        .onMessage(Connected.class, message -> onConnected())
        .onMessage(Changed.class, message -> describe())
        .onMessage(Told.class, this::onTold)
        .onMessage(Broken.class, this::onBroken)
        .onMessage(Described.class, this::onDescribed)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Busy.class, message -> checkSoon())
        .onMessage(Sweep.class, message -> list())
        .onMessage(Listed.class, this::onListed)
        .onMessage(Clear.class, this::onClear)
        .onMessage(Cleared.class, this::onCleared)
        .onMessage(KeepNetworks.class, message -> keep(message.ids()))
        .onMessage(Kept.class, this::onKept)
        .onMessage(Failed.class, this::onFailed)
        .build();
  }

  private Behavior<Command> onTick(Tick tick) {
    return switch (tick) {
      case WATCH -> watch();
      case DESCRIBE, CHECK -> unanswered == 0 ? describe() : this;
      case SILENCE -> onSilence();
      case SWEEP -> list();
    };
  }

  private Behavior<Command> watch() {
    ActorRef<Command> self = getContext().getSelf();
    EngineWatcher watcher =
        new EngineWatcher() {
          @Override
          public void connected() {
            self.tell(new Connected());
          }

          @Override
          public void event(EngineEvent event) {
            self.tell(new Told(event));
          }

          @Override
          public void changed() {
            self.tell(new Changed());
          }
        };
    CompletableFuture<Throwable> end =
        calls.free(
            () -> {
              engine.watch(watcher);
              return EngineException.unavailable("the engine closed its events");
            });
    getContext().pipeToSelf(end, (closed, why) -> new Broken(why == null ? closed : why));
    return this;
  }

  private Behavior<Command> onConnected() {
    LOG.info("connected to the engine");
    connected = true;
    agent.tell(new AgentEvent.EngineSeen(true));
    return describe();
  }

  private Behavior<Command> onTold(Told message) {
    if (timers.isTimerActive(Tick.SILENCE)) {
      timers.startSingleTimer(Tick.SILENCE, HANGS_AFTER);
    }
    String task = message.event().task();
    if (!task.isEmpty()) {
      Word word =
          switch (message.event().action()) {
            case "destroy" -> Word.ABSENT;
            case "start" -> Word.STARTED;
            default -> Word.LOOK;
          };
      agent.tell(new AgentEvent.Happened(new TaskId(task), word));
    }
    return this;
  }

  private Behavior<Command> onBroken(Broken message) {
    if (connected) {
      LOG.warn("lost the connection to the engine: {}", message.why().toString());
      agent.tell(new AgentEvent.EngineSeen(false));
      describe();
    }
    connected = false;
    timers.startSingleTimer(Tick.WATCH, settings.retryFirst());
    return this;
  }

  private Behavior<Command> checkSoon() {
    if (!timers.isTimerActive(Tick.CHECK)) {
      timers.startSingleTimer(Tick.CHECK, CHECK_SOON);
    }
    return this;
  }

  /** Uses the queue for long calls, so that a backlog of short ones does not look like a hang. */
  private Behavior<Command> describe() {
    if (unanswered++ == 0) {
      timers.startSingleTimer(Tick.SILENCE, HANGS_AFTER);
    }
    ActorRef<Command> self = getContext().getSelf();
    CompletableFuture<NodeDescription> described = calls.runLong(settings.call(), engine::describe);
    getContext().pipeToSelf(described, (seen, why) -> new Answered(why));
    var _ =
        described
            .thenCompose(seen -> calls.run(settings.call(), () -> volumes.withDrivers(seen)))
            .thenAccept(all -> self.tell(new Described(all)));
    return this;
  }

  private Behavior<Command> onAnswered(Answered message) {
    Throwable failure = message.failure();
    if (--unanswered == 0 || failure == null) {
      timers.cancel(Tick.SILENCE);
    }
    if (failure == null) {
      return setCondition(null, Duration.ZERO);
    }
    checkSoon();
    // Keep the first message unless the engine has stopped: a later timeout would say less.
    return condition != null && !EngineException.NOT_RUNNING.equals(failure.getMessage())
        ? this
        : setCondition(
            unavailable(unreachable(failure) + ". Run \"systemctl start docker\" on the node."),
            Duration.ZERO);
  }

  private Behavior<Command> onSilence() {
    return setCondition(
        unavailable(
            "The Docker Engine takes connections, but does not answer. Run \"systemctl restart"
                + " docker\" on the node."),
        HANGS_AFTER);
  }

  private static String unreachable(Throwable failure) {
    String why = Objects.requireNonNullElse(failure.getMessage(), "no answer");
    return why.equals(EngineException.NOT_RUNNING)
        ? "The Docker Engine is not running"
        : "The Docker Engine cannot be reached (" + why + ")";
  }

  private static NodeCondition unavailable(String message) {
    return NodeCondition.Type.ENGINE_UNAVAILABLE.because(message);
  }

  private Behavior<Command> setCondition(@Nullable NodeCondition next, Duration age) {
    if (!Objects.equals(next, condition)) {
      condition = next;
      agent.tell(new AgentEvent.EngineCondition(Optional.ofNullable(next), age));
    }
    return this;
  }

  private Behavior<Command> onDescribed(Described message) {
    if (volumes.awaitsDriver()) {
      timers.startSingleTimer(new Changed(), DRIVER_START);
    }
    if (!message.description().equals(description)) {
      description = message.description();
      agent.tell(new AgentEvent.Described(message.description()));
    }
    return this;
  }

  private Behavior<Command> list() {
    Map<String, @Nullable String> ours = Map.of(TaskLabels.NODE_ID, node.value());
    getContext()
        .pipeToSelf(
            calls.run(settings.call(), () -> engine.list(ours)),
            (seen, why) ->
                why == null ? new Listed(seen) : new Failed("cannot list its containers", why));
    return this;
  }

  private Behavior<Command> keep(Set<String> ids) {
    keeping = ids;
    getContext()
        .pipeToSelf(
            calls.run(settings.call(), () -> engine.keepNetworks(ids)),
            (all, why) ->
                why == null ? new Kept(all) : new Failed("cannot remove unused networks", why));
    return this;
  }

  private Behavior<Command> onKept(Kept message) {
    if (message.all()) {
      keeping = null;
    }
    return this;
  }

  private Behavior<Command> onListed(Listed message) {
    Set<String> left = keeping;
    if (left != null) {
      keep(left);
    }
    agent.tell(new AgentEvent.Listed(message.containers()));
    return this;
  }

  private Behavior<Command> onClear(Clear message) {
    String container = message.container();
    CompletableFuture<Command> cleared =
        calls.runLong(
            settings.call(),
            () -> {
              engine.stop(container, TaskWork.DEFAULT_GRACE);
              engine.remove(container);
              return new Cleared(container);
            });
    getContext()
        .pipeToSelf(
            cleared,
            (done, why) ->
                why == null ? done : new Failed("cannot remove a container of no task", why));
    return this;
  }

  private Behavior<Command> onCleared(Cleared message) {
    LOG.info("removed container {}, which belongs to no task", message.container());
    return this;
  }

  private Behavior<Command> onFailed(Failed message) {
    Throwable cause = Objects.requireNonNullElse(message.why().getCause(), message.why());
    LOG.warn("engine: {}: {}", message.what(), cause.toString());
    return this;
  }
}
