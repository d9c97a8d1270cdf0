package io.skep.agent.task;

import io.skep.agent.container.TaskWork;
import io.skep.agent.engine.ContainerSummary;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.engine.EngineEvent;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineWatcher;
import io.skep.agent.engine.TaskLabels;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.task.TaskMessage.Signal;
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
 * The actor that watches the Docker Engine for the agent: whether it responds, its description (as
 * in {@code docker info}), and container events. Also lists all containers at intervals, because
 * events can be missed.
 */
public final class EngineMonitor extends AbstractBehavior<EngineMonitor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(EngineMonitor.class);
  private static final Duration VOLUME_DRIVER_RETRY = Duration.ofSeconds(2);

  /** How soon the engine is checked after new task assignments or after a failed check. */
  private static final Duration CHECK_DELAY = Duration.ofSeconds(5);

  public sealed interface Command {}

  public record ListContainers() implements Command {}

  /** Tasks have been assigned: check soon that the engine responds. */
  public record CheckSoon() implements Command {}

  /** Stop and remove a container that belongs to no task. By name, so a renamed one is spared. */
  record RemoveOrphan(String container) implements Command {}

  /** Remove the networks that were created for tasks, except those with these IDs. */
  record PruneNetworks(Set<String> idsToKeep) implements Command {}

  private record NetworksPruned(boolean complete) implements Command {}

  private record Described(NodeDescription description) implements Command {}

  private record DescribeFinished(@Nullable Throwable failure) implements Command {}

  private record Connected() implements Command {}

  private record Redescribe() implements Command {}

  private record EventReceived(EngineEvent event) implements Command {}

  private record StreamClosed(Throwable error) implements Command {}

  private record Listed(List<ContainerSummary> containers) implements Command {}

  private record OrphanRemoved(String container) implements Command {}

  private record Failed(String summary, Throwable error) implements Command {}

  private enum Tick implements Command {
    RECONNECT,
    DESCRIBE,
    CHECK_SOON,
    HANG_TIMEOUT,
    LIST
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
  private int pendingDescribes;
  private @Nullable NodeCondition condition; // the engine's reported fault; null while it works

  /** The networks to keep while the removal of the others is incomplete; otherwise null. */
  private @Nullable Set<String> networksToKeep;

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

  public static Behavior<Command> create(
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
                  timers.startTimerWithFixedDelay(Tick.DESCRIBE, settings.describeInterval());
                  timers.startTimerWithFixedDelay(Tick.LIST, settings.listInterval());
                  timers.startSingleTimer(Tick.CHECK_SOON, CHECK_DELAY);
                  monitor.watch();
                  return monitor;
                }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Tick.class, this::onTick)
        .onMessage(Connected.class, message -> onConnected())
        .onMessage(Redescribe.class, message -> describe())
        .onMessage(EventReceived.class, this::onEvent)
        .onMessage(StreamClosed.class, this::onStreamClosed)
        .onMessage(Described.class, this::onDescribed)
        .onMessage(DescribeFinished.class, this::onDescribeFinished)
        .onMessage(CheckSoon.class, message -> checkSoon())
        .onMessage(ListContainers.class, message -> list())
        .onMessage(Listed.class, this::onListed)
        .onMessage(RemoveOrphan.class, this::onRemoveOrphan)
        .onMessage(OrphanRemoved.class, this::onOrphanRemoved)
        .onMessage(PruneNetworks.class, message -> pruneNetworks(message.idsToKeep()))
        .onMessage(NetworksPruned.class, this::onNetworksPruned)
        .onMessage(Failed.class, this::onFailed)
        .build();
  }

  private Behavior<Command> onTick(Tick tick) {
    return switch (tick) {
      case RECONNECT -> watch();
      case DESCRIBE, CHECK_SOON -> pendingDescribes == 0 ? describe() : this;
      case HANG_TIMEOUT -> onHung();
      case LIST -> list();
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
            self.tell(new EventReceived(event));
          }

          @Override
          public void descriptionChanged() {
            self.tell(new Redescribe());
          }
        };
    CompletableFuture<Throwable> stream =
        calls.runWithoutTimeout(
            () -> {
              engine.watch(watcher);
              return EngineException.unavailable("the engine closed its events");
            });
    getContext()
        .pipeToSelf(stream, (closed, error) -> new StreamClosed(error == null ? closed : error));
    return this;
  }

  private Behavior<Command> onConnected() {
    LOG.info("connected to the engine");
    connected = true;
    agent.tell(new AgentEvent.EngineConnection(true));
    return describe();
  }

  private Behavior<Command> onEvent(EventReceived message) {
    if (timers.isTimerActive(Tick.HANG_TIMEOUT)) { // an event shows that the engine is alive
      timers.startSingleTimer(Tick.HANG_TIMEOUT, AgentSettings.ENGINE_HANG_TIMEOUT);
    }
    String task = message.event().task();
    if (!task.isEmpty()) {
      Signal signal =
          switch (message.event().action()) {
            case "destroy" -> Signal.ABSENT;
            case "start" -> Signal.STARTED;
            default -> Signal.INSPECT;
          };
      agent.tell(new AgentEvent.ContainerChanged(new TaskId(task), signal));
    }
    return this;
  }

  private Behavior<Command> onStreamClosed(StreamClosed message) {
    if (connected) {
      LOG.warn("lost the connection to the engine: {}", message.error().toString());
      agent.tell(new AgentEvent.EngineConnection(false));
      describe();
    }
    connected = false;
    timers.startSingleTimer(Tick.RECONNECT, settings.minRetryDelay());
    return this;
  }

  private Behavior<Command> checkSoon() {
    if (!timers.isTimerActive(Tick.CHECK_SOON)) {
      timers.startSingleTimer(Tick.CHECK_SOON, CHECK_DELAY);
    }
    return this;
  }

  /** Uses the queue for slow calls, so that a backlog of quick ones does not look like a hang. */
  private Behavior<Command> describe() {
    if (pendingDescribes++ == 0) {
      timers.startSingleTimer(Tick.HANG_TIMEOUT, AgentSettings.ENGINE_HANG_TIMEOUT);
    }
    ActorRef<Command> self = getContext().getSelf();
    CompletableFuture<NodeDescription> described =
        calls.runSlowCall(settings.callTimeout(), engine::describe);
    getContext().pipeToSelf(described, (result, error) -> new DescribeFinished(error));
    var _ =
        described
            .thenCompose(
                result -> calls.run(settings.callTimeout(), () -> volumes.withCsiDrivers(result)))
            .thenAccept(withDrivers -> self.tell(new Described(withDrivers)));
    return this;
  }

  private Behavior<Command> onDescribeFinished(DescribeFinished message) {
    Throwable failure = message.failure();
    if (--pendingDescribes == 0 || failure == null) {
      timers.cancel(Tick.HANG_TIMEOUT);
    }
    if (failure == null) {
      return setCondition(null, Duration.ZERO);
    }
    checkSoon();
    // Keep the first message unless the engine has stopped: a later timeout would say less.
    return condition != null && !EngineException.NOT_RUNNING_MESSAGE.equals(failure.getMessage())
        ? this
        : setCondition(
            unavailable(
                unreachableMessage(failure) + ". Run \"systemctl start docker\" on the node."),
            Duration.ZERO);
  }

  private Behavior<Command> onHung() {
    return setCondition(
        unavailable(
            "The Docker Engine takes connections, but does not answer. Run \"systemctl restart"
                + " docker\" on the node."),
        AgentSettings.ENGINE_HANG_TIMEOUT);
  }

  private static String unreachableMessage(Throwable failure) {
    String error = Objects.requireNonNullElse(failure.getMessage(), "no answer");
    return error.equals(EngineException.NOT_RUNNING_MESSAGE)
        ? "The Docker Engine is not running"
        : "The Docker Engine cannot be reached (" + error + ")";
  }

  private static NodeCondition unavailable(String message) {
    return NodeCondition.Type.ENGINE_UNAVAILABLE.withMessage(message);
  }

  private Behavior<Command> setCondition(@Nullable NodeCondition next, Duration failingFor) {
    if (!Objects.equals(next, condition)) {
      condition = next;
      agent.tell(new AgentEvent.EngineCondition(Optional.ofNullable(next), failingFor));
    }
    return this;
  }

  private Behavior<Command> onDescribed(Described message) {
    if (volumes.hasPendingDriver()) { // a CSI driver has not responded yet
      timers.startSingleTimer(new Redescribe(), VOLUME_DRIVER_RETRY);
    }
    if (!message.description().equals(description)) {
      description = message.description();
      agent.tell(new AgentEvent.DescriptionChanged(message.description()));
    }
    return this;
  }

  private Behavior<Command> list() {
    Map<String, @Nullable String> labelFilter = Map.of(TaskLabels.NODE_ID, node.value());
    getContext()
        .pipeToSelf(
            calls.run(settings.callTimeout(), () -> engine.list(labelFilter)),
            (result, error) ->
                error == null
                    ? new Listed(result)
                    : new Failed("cannot list its containers", error));
    return this;
  }

  private Behavior<Command> pruneNetworks(Set<String> idsToKeep) {
    networksToKeep = idsToKeep;
    getContext()
        .pipeToSelf(
            calls.run(settings.callTimeout(), () -> engine.retainNetworks(idsToKeep)),
            (complete, error) ->
                error == null
                    ? new NetworksPruned(complete)
                    : new Failed("cannot remove unused networks", error));
    return this;
  }

  private Behavior<Command> onNetworksPruned(NetworksPruned message) {
    if (message.complete()) {
      networksToKeep = null;
    }
    return this;
  }

  private Behavior<Command> onListed(Listed message) {
    Set<String> toKeep = networksToKeep;
    if (toKeep != null) {
      pruneNetworks(toKeep);
    }
    agent.tell(new AgentEvent.ContainersListed(message.containers()));
    return this;
  }

  private Behavior<Command> onRemoveOrphan(RemoveOrphan message) {
    String container = message.container();
    CompletableFuture<Command> removal =
        calls.runSlowCall(
            settings.callTimeout(),
            () -> {
              engine.stop(container, TaskWork.DEFAULT_STOP_GRACE);
              engine.remove(container);
              return new OrphanRemoved(container);
            });
    getContext()
        .pipeToSelf(
            removal,
            (done, error) ->
                error == null ? done : new Failed("cannot remove a container of no task", error));
    return this;
  }

  private Behavior<Command> onOrphanRemoved(OrphanRemoved message) {
    LOG.info("removed container {}, which belongs to no task", message.container());
    return this;
  }

  private Behavior<Command> onFailed(Failed message) {
    Throwable cause = Objects.requireNonNullElse(message.error().getCause(), message.error());
    LOG.warn("engine: {}: {}", message.summary(), cause.toString());
    return this;
  }
}
