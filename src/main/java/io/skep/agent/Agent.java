package io.skep.agent;

import io.skep.agent.AgentEvent.Tick;
import io.skep.agent.TaskMessage.Word;
import io.skep.agent.data.NodeData;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineCalls;
import io.skep.agent.move.VolumeMoves;
import io.skep.agent.transfer.NodeTransfers;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Again;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AgentMessage.Dispatched;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.TaskReport;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that runs a node's tasks for the leader. It has one {@link TaskController} per task,
 * reports task states until the managers have stored them, and sends heartbeats. On {@link
 * Dispatched} it registers with the dispatcher, the leader's side of the session. While no manager
 * responds, the tasks keep running. Assignments that are out of order or of an older Raft term are
 * ignored.
 */
public final class Agent extends AbstractBehavior<AgentMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  /** The node leaves the swarm: stop and remove its tasks, notify the managers, then stop. */
  public record Leave(ActorRef<Done> replyTo) implements AgentMessage {}

  /** The daemon stops for a restart: notify the managers, so that they keep its tasks. */
  public record Stop(ActorRef<Done> replyTo) implements AgentMessage {}

  private enum Sample implements AgentMessage {
    DUE
  }

  private static final String UNREADABLE = "cannot read a stored task, its file was renamed: {}";

  /** Assignments are requested again every this many describe intervals, in case one was lost. */
  private static final int REFRESH = 6;

  private final NodeId node;
  private final AgentSettings settings;
  private final EngineCalls calls;
  private final InstantSource clock;
  private final ActorRef<EngineMonitor.Command> monitor;
  private final DispatcherSession managers;
  private final TaskControllers tasks;
  private final AssignmentFence fence;
  private final ContainerNetworks networks;
  private final UsageSampler usage;
  private final ProcessWatch processes;
  private final NodeVolumes volumes;
  private final LeaderQuestions questions;
  private final List<ActorRef<Done>> leaving = new ArrayList<>();
  private final OwnConditions conditions;
  private final LastDescription description;

  private Agent(
      ActorContext<AgentMessage> context,
      NodeId node,
      AgentSettings settings,
      EngineCalls calls,
      InstantSource clock,
      TaskSteps steps,
      TaskStore store,
      ContainerNetworks networks,
      UsageSampler usage,
      NodeVolumes volumes,
      NodeTransfers transfers,
      @Nullable VolumeMoves moves,
      HostCheck hostCheck,
      Path migration,
      ActorRef<EngineMonitor.Command> monitor) {
    super(context);
    this.conditions = new OwnConditions(context, calls, hostCheck);
    this.description = new LastDescription(calls, store);
    this.volumes = volumes;
    this.usage = usage;
    this.networks = networks;
    this.processes = ProcessWatch.start(calls, clock, networks, context.getSelf());
    networks.listen(state -> context.getSelf().tell(new AgentEvent.NetworksInLine(state)));
    this.node = node;
    this.settings = settings;
    this.calls = calls;
    this.clock = clock;
    this.tasks = new TaskControllers(context, steps, monitor);
    this.questions =
        new LeaderQuestions(
            node,
            context.getSelf(),
            calls,
            tasks,
            steps,
            volumes,
            transfers,
            moves,
            usage,
            hostCheck,
            networks,
            migration);
    this.fence = new AssignmentFence(context, calls, store);
    this.monitor = monitor;
    // Random, so that batch numbers differ from those before a restart of the daemon.
    long anywhere = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
    this.managers = new DispatcherSession(node, context.getSelf(), settings.batch(), anywhere);
  }

  /**
   * Creates an agent.
   *
   * @param networks is not closed by the agent
   * @param api null if the engine cannot mount files of this host
   * @param moves null if no local volume can be moved to or from this node
   * @param folder where the agent stores its tasks, used by nothing else; created if missing
   * @param migration where {@code skep migrate} keeps its data for a rollback to Docker Swarm
   */
  public static Behavior<AgentMessage> create(
      NodeId node,
      AgentSettings settings,
      Engine engine,
      ContainerNetworks networks,
      @Nullable ApiSockets api,
      UsageSampler usage,
      NodeVolumes volumes,
      NodeTransfers transfers,
      @Nullable VolumeMoves moves,
      HostCheck hostCheck,
      Path folder,
      Path migration,
      InstantSource clock) {
    TaskStore store = new TaskStore(folder);
    return Behaviors.setup(
        context -> {
          EngineCalls calls = new EngineCalls(settings.calls(), settings.longCalls());
          MemoryFolder memory = MemoryFolder.find(node.value());
          TaskSockets sockets = new TaskSockets(MemoryFolder.find(node.value() + ".sockets"), api);
          TaskSteps steps =
              new TaskSteps(
                  node,
                  engine,
                  networks,
                  clock,
                  calls,
                  store,
                  memory,
                  sockets,
                  volumes,
                  moves == null ? new NodeData(engine, folder) : moves.data(),
                  settings);
          ActorRef<EngineMonitor.Command> monitor =
              context.spawn(
                  EngineMonitor.create(node, engine, volumes, calls, settings, context.getSelf()),
                  "engine");
          Agent agent =
              new Agent(
                  context, node, settings, calls, clock, steps, store, networks, usage, volumes,
                  transfers, moves, hostCheck, migration, monitor);
          return StoreLoading.then(steps.load(), agent::start, calls::close);
        });
  }

  private Behavior<AgentMessage> start(
      TaskStore.Contents contents, TimerScheduler<AgentMessage> timers) {
    begin(contents);
    timers.startTimerWithFixedDelay(Tick.HEARTBEAT, settings.heartbeat());
    timers.startTimerWithFixedDelay(
        Tick.CHECK_HOST, Tick.CHECK_HOST, settings.heartbeat(), OwnConditions.CHECK_INTERVAL);
    timers.startTimerWithFixedDelay(Tick.RESEND, settings.resend());
    timers.startTimerWithFixedDelay(Tick.REFRESH, settings.describe().multipliedBy(REFRESH));
    if (usage.settings().enabled()) {
      timers.startSingleTimer(Sample.DUE, usage.untilNext());
    }
    return this;
  }

  private void begin(TaskStore.Contents contents) {
    fence.begin(contents);
    description.begin(contents);
    contents.unreadable().forEach(file -> LOG.error(UNREADABLE, file));
    managers.begin(contents);
    for (StoredTask task : contents.tasks()) {
      tasks.restore(task);
      processes.restore(task);
      usage.assigned(task.task());
      usage.reported(task.task().id(), task.status(), false);
    }
  }

  @Override
  public Receive<AgentMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(Dispatched.class, it -> connect(it.dispatcher()))
        .onMessage(Again.class, this::onAgain)
        .onMessage(AgentMessage.Paced.class, it -> onPaced(it.pace()))
        .onMessage(AgentEvent.DispatcherGone.class, this::onDispatcherGone)
        .onMessage(Assignments.class, order -> onOrders(fence.take(order)))
        .onMessage(AgentEvent.TermKept.class, kept -> onOrders(fence.kept(kept)))
        .onMessage(AgentMessage.Networks.class, this::onNetworks)
        .onMessage(AgentEvent.NetworksInLine.class, it -> did(() -> managers.inLine(it.state())))
        .onMessage(AgentMessage.Ask.class, it -> did(() -> questions.answer(it)))
        .onMessage(ReportsStored.class, this::onStored)
        .onMessage(AgentEvent.TaskReported.class, this::onReported)
        .onMessage(ProcessWatch.Found.class, it -> did(() -> managers.report(it.report())))
        .onMessage(Sample.class, due -> onSample())
        .onMessage(AgentEvent.TaskGone.class, this::onTaskGone)
        .onMessage(AgentEvent.ControllerDied.class, it -> did(() -> tasks.replace(it)))
        .onMessage(AgentEvent.Reloaded.class, this::onReloaded)
        .onMessage(Leave.class, this::onLeave)
        .onMessage(Stop.class, this::onStop)
        .onMessage(AgentEvent.Alone.class, alone -> left())
        .onMessage(AgentEvent.Described.class, this::onDescribed)
        .onMessage(AgentEvent.EngineSeen.class, this::onEngine)
        .onMessage(AgentEvent.EngineCondition.class, this::onEngineCondition)
        .onMessage(AgentEvent.HostChecked.class, this::onHostChecked)
        .onMessage(AgentEvent.Happened.class, it -> did(() -> tasks.happened(it.task(), it.word())))
        .onMessage(
            AgentEvent.Listed.class,
            it -> did(() -> tasks.listed(it.containers(), managers.isRegistered())))
        .onMessage(Tick.class, this::onTick)
        .onSignal(PostStop.class, signal -> closed())
        .build();
  }

  private Behavior<AgentMessage> closed() {
    questions.transfers().close();
    calls.close();
    return Behaviors.same();
  }

  private Behavior<AgentMessage> connect(ActorRef<DispatcherMessage> dispatcher) {
    ActorRef<DispatcherMessage> before = managers.dispatcher();
    if (before != null) {
      getContext().unwatch(before);
    }
    getContext().watchWith(dispatcher, new AgentEvent.DispatcherGone(dispatcher));
    fence.reset();
    conditions.leaderChecked(fence.condition());
    managers.connect(dispatcher);
    networks.session(false);
    conditions.checkHost(); // The last session may have ended because the host's address changed.
    return this;
  }

  /** Rescales the periodic timers to the leader's pace, which is slower in a large swarm. */
  private Behavior<AgentMessage> onPaced(Frame.Pace pace) {
    return Behaviors.withTimers(
        timers -> {
          pace.repeat(timers, Tick.HEARTBEAT, settings.heartbeat());
          pace.repeat(timers, Tick.RESEND, settings.resend());
          pace.repeat(timers, Tick.REFRESH, settings.describe().multipliedBy(REFRESH));
          return onTick(Tick.HEARTBEAT);
        });
  }

  private Behavior<AgentMessage> onAgain(Again again) {
    return managers.isTo(again.dispatcher()) ? connect(again.dispatcher()) : this;
  }

  private Behavior<AgentMessage> onDispatcherGone(AgentEvent.DispatcherGone message) {
    if (managers.isTo(message.dispatcher())) {
      managers.connect(null);
      networks.session(false);
      LOG.info("lost the manager; the tasks keep running");
    }
    return this;
  }

  private Behavior<AgentMessage> onNetworks(AgentMessage.Networks message) {
    fence.take(message.update());
    return onOrders(List.of());
  }

  private Behavior<AgentMessage> onOrders(List<Assignments> orders) {
    fence.releaseNetworks().forEach(networks::update);
    conditions.leaderChecked(fence.condition());
    orders.forEach(this::onOrder);
    return this;
  }

  private void onOrder(Assignments order) {
    if (!managers.accepts(order)) {
      LOG.info(
          "ignored outdated assignments: term {}, number {}", order.term(), order.generation());
      return;
    }
    order.tasks().forEach(this::assign);
    order.dropped().forEach(id -> tasks.tell(id, Word.DROP));
    tasks.releaseNetworks();
    if (!order.tasks().isEmpty()) {
      monitor.tell(new EngineMonitor.Busy());
    }
    if (order.complete()) {
      networks.session(true);
      Set<TaskId> all = new HashSet<>();
      order.tasks().forEach(task -> all.add(task.id()));
      tasks.tellAll(id -> !all.contains(id), Word.DROP);
      monitor.tell(new EngineMonitor.Sweep());
    }
  }

  private void assign(AssignedTask task) {
    if (task.nodeId().equals(node)) {
      tasks.assign(task);
      usage.assigned(task);
      processes.assigned(task);
    } else {
      LOG.warn("ignored task {}, which is for node {}", task.id(), task.nodeId());
    }
  }

  private Behavior<AgentMessage> onReloaded(AgentEvent.Reloaded message) {
    tasks.reloaded(message);
    return leftIfEmpty();
  }

  private Behavior<AgentMessage> onTaskGone(AgentEvent.TaskGone message) {
    tasks.forget(message.task());
    usage.forget(message.task());
    processes.forget(message.task());
    return leftIfEmpty();
  }

  private Behavior<AgentMessage> onLeave(Leave message) {
    leaving.add(message.replyTo());
    managers.leave();
    tasks.tellAll(id -> true, Word.DROP);
    return leftIfEmpty();
  }

  private Behavior<AgentMessage> onStop(Stop message) {
    managers.stopping();
    message.replyTo().tell(Done.getInstance());
    return Behaviors.stopped();
  }

  private Behavior<AgentMessage> leftIfEmpty() {
    if (leaving.isEmpty() || !tasks.isEmpty()) {
      return this;
    }
    CompletableFuture<Done> unmounted =
        calls.free(
            () -> {
              volumes.leave();
              return Done.getInstance();
            });
    getContext()
        .pipeToSelf(
            CompletableFuture.allOf(tasks.leaveNetworks(), unmounted),
            (gone, why) -> AgentEvent.Alone.ALONE);
    return this;
  }

  private Behavior<AgentMessage> left() {
    managers.left();
    leaving.forEach(who -> who.tell(Done.getInstance()));
    return Behaviors.stopped();
  }

  private Behavior<AgentMessage> onReported(AgentEvent.TaskReported message) {
    usage.reported(message.report().id(), message.report().status(), true);
    processes.reported(message.report().id(), message.report().status());
    return Behaviors.withTimers(
        timers -> {
          if (!message.passing()) {
            timers.cancel(Tick.RELEASE);
            return did(() -> managers.report(message.report()));
          }
          if (!timers.isTimerActive(Tick.RELEASE)) {
            timers.startSingleTimer(Tick.RELEASE, TaskReport.HOLD);
          }
          return did(() -> managers.hold(message.report()));
        });
  }

  private Behavior<AgentMessage> onSample() {
    var _ =
        calls.runLong(
            settings.call(),
            () -> {
              usage.sample();
              return Done.getInstance();
            });
    return Behaviors.withTimers(
        timers -> did(() -> timers.startSingleTimer(Sample.DUE, usage.untilNext())));
  }

  private Behavior<AgentMessage> onStored(ReportsStored message) {
    managers.stored(message.batch()).forEach(tasks::reported);
    return this;
  }

  private Behavior<AgentMessage> did(Runnable what) {
    what.run();
    return this;
  }

  private Behavior<AgentMessage> onDescribed(AgentEvent.Described message) {
    return did(() -> managers.describe(description.keep(message.description())));
  }

  private Behavior<AgentMessage> onEngine(AgentEvent.EngineSeen message) {
    tasks.tellAll(id -> message.there(), Word.LOOK);
    return this;
  }

  private Behavior<AgentMessage> onEngineCondition(AgentEvent.EngineCondition message) {
    boolean begins = !conditions.lacksEngine();
    conditions.engineChecked(message.condition());
    if (conditions.lacksEngine() && processes.hasRunningContainer()) {
      description.take().ifPresent(managers::describe);
    }
    return Behaviors.withTimers(
        timers -> {
          if (begins) {
            timers.startSingleTimer(Tick.ENGINE_GRACE, settings.engineGrace().minus(message.age()));
          }
          return onTick(Tick.HEARTBEAT);
        });
  }

  /** Reports problems immediately, because the next heartbeat may be far off in a large swarm. */
  private Behavior<AgentMessage> onHostChecked(AgentEvent.HostChecked message) {
    conditions.hostChecked(message.conditions());
    return conditions.all().isEmpty() ? this : onTick(Tick.HEARTBEAT);
  }

  /**
   * Whether to send heartbeats. A node whose engine stays unreachable stops them and counts as
   * down, so that its volumes and tasks can move, but not while one of its containers still runs.
   */
  private boolean isAlive() {
    return !conditions.isPastEngineGrace() || processes.hasRunningContainer();
  }

  private Behavior<AgentMessage> onTick(Tick tick) {
    switch (tick) {
      case HEARTBEAT -> managers.heartbeat(clock.instant(), conditions.all(), isAlive());
      case CHECK_HOST -> {
        conditions.checkHost();
        fence.keepPosition();
      }
      case ENGINE_GRACE -> conditions.endEngineGrace();
      case RELEASE -> managers.release();
      case RESEND -> managers.repeat();
      case REFRESH -> managers.refresh();
    }
    return this;
  }
}
