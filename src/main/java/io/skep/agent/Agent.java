package io.skep.agent;

import io.skep.agent.engine.EngineCalls;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.host.ContainerNetworks;
import io.skep.agent.store.LastDescription;
import io.skep.agent.store.StoredTask;
import io.skep.agent.store.TaskStore;
import io.skep.agent.task.AgentEvent;
import io.skep.agent.task.AgentEvent.Tick;
import io.skep.agent.task.EngineMonitor;
import io.skep.agent.task.TaskControllers;
import io.skep.agent.task.TaskMessage.Signal;
import io.skep.agent.task.TaskSteps;
import io.skep.agent.usage.UsageSampler;
import io.skep.agent.volume.NodeVolumes;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AgentMessage.DispatcherChanged;
import io.skep.protocol.AgentMessage.RegisterAgain;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.TaskReport;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that runs a node's tasks for the leader. It has one {@code TaskController} per task,
 * reports task states until the managers have stored them, and sends heartbeats with the node's
 * conditions (problems). On {@link DispatcherChanged} it registers with the dispatcher, the
 * leader's side of the session. While no manager responds, the tasks keep running.
 */
public final class Agent extends AbstractBehavior<AgentMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  /** The node leaves the swarm: stop and remove its tasks, notify the managers, then stop. */
  public record Leave(ActorRef<Done> replyTo) implements AgentMessage {}

  /** The Skep daemon stops for a restart: notify the managers, so that they keep its tasks. */
  public record Stop(ActorRef<Done> replyTo) implements AgentMessage {}

  private enum SampleUsage implements AgentMessage {
    DUE
  }

  private static final String UNREADABLE_LOG_FORMAT =
      "cannot read a stored task, its file was renamed: {}";

  /** Assignments are requested again at this multiple of the describe interval, in case of loss. */
  private static final int REFRESH_MULTIPLIER = 6;

  private final NodeId node;
  private final AgentSettings settings;
  private final EngineCalls calls;
  private final InstantSource clock;
  private final ActorRef<EngineMonitor.Command> monitor;
  private final DispatcherSession session;
  private final TaskSteps steps;
  private final TaskControllers tasks;
  private final AssignmentFence fence; // rejects messages of an outdated leader
  private final ContainerNetworks networks;
  private final UsageSampler usage;
  private final ProcessWatch processes; // notices exits while the engine is down
  private final NodeVolumes volumes;
  private final LeaderRequestRouter requestRouter;
  private final List<ActorRef<Done>> leaveRequesters = new ArrayList<>();
  private final OwnConditions conditions;
  private final LastDescription storedDescription; // to register with while the engine is down

  private Agent(ActorContext<AgentMessage> context, AgentParts parts, TaskStore store) {
    super(context);
    ActorRef<AgentMessage> self = context.getSelf();
    this.node = parts.node();
    this.settings = parts.settings();
    this.clock = parts.clock();
    this.networks = parts.networks();
    this.usage = parts.usageSampler();
    this.volumes = parts.volumes();
    this.calls = new EngineCalls(settings.maxCalls(), settings.maxLongCalls());
    this.steps = parts.taskSteps(calls, store);
    this.monitor =
        context.spawn(
            EngineMonitor.create(node, parts.engine(), volumes, calls, settings, self), "engine");
    this.conditions = new OwnConditions(context, calls, parts.hostCheck());
    this.storedDescription = new LastDescription(calls, store);
    this.processes = ProcessWatch.start(calls, clock, networks, self);
    networks.setListener(state -> self.tell(new AgentEvent.NetworksApplied(state)));
    this.tasks = new TaskControllers(context, steps, monitor);
    this.requestRouter = new LeaderRequestRouter(parts, self, calls, tasks, steps);
    this.fence = new AssignmentFence(context, calls, store);
    // Random, so that batch numbers differ from those before a restart of the daemon.
    long batchOffset = ThreadLocalRandom.current().nextLong(Long.MAX_VALUE / 2);
    this.session = new DispatcherSession(node, self, settings.maxBatchSize(), batchOffset);
  }

  public static Behavior<AgentMessage> create(AgentParts parts) {
    TaskStore store = new TaskStore(parts.storeDir());
    return Behaviors.setup(
        context -> {
          Agent agent = new Agent(context, parts, store);
          return StoreLoading.create(agent.steps.load(), agent::start, agent.calls::close);
        });
  }

  private Behavior<AgentMessage> start(
      TaskStore.Contents contents, TimerScheduler<AgentMessage> timers) {
    restore(contents);
    timers.startTimerWithFixedDelay(Tick.HEARTBEAT, settings.heartbeatInterval());
    timers.startTimerWithFixedDelay(
        Tick.CHECK_HOST,
        Tick.CHECK_HOST,
        settings.heartbeatInterval(),
        OwnConditions.CHECK_INTERVAL);
    timers.startTimerWithFixedDelay(Tick.RESEND, settings.resendInterval());
    timers.startTimerWithFixedDelay(
        Tick.REFRESH_ASSIGNMENTS, settings.describeInterval().multipliedBy(REFRESH_MULTIPLIER));
    if (usage.settings().enabled()) {
      timers.startSingleTimer(SampleUsage.DUE, usage.untilNextSample());
    }
    return this;
  }

  private void restore(TaskStore.Contents contents) {
    fence.restore(contents);
    storedDescription.restore(contents);
    contents.unreadable().forEach(file -> LOG.error(UNREADABLE_LOG_FORMAT, file));
    session.restore(contents);
    for (StoredTask task : contents.tasks()) {
      tasks.restore(task);
      processes.restore(task);
      usage.onAssigned(task.task());
      usage.onStatus(task.task().id(), task.status(), false); // False: not a new status.
    }
  }

  @Override
  public Receive<AgentMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(DispatcherChanged.class, it -> connect(it.dispatcher()))
        .onMessage(RegisterAgain.class, this::onRegisterAgain)
        .onMessage(AgentMessage.PaceChanged.class, it -> onPaceChanged(it.pace()))
        .onMessage(AgentEvent.DispatcherGone.class, this::onDispatcherGone)
        .onMessage(Assignments.class, assignments -> applyAll(fence.receive(assignments)))
        .onMessage(AgentEvent.TermStored.class, written -> applyAll(fence.onTermStored(written)))
        .onMessage(AgentMessage.Networks.class, this::onNetworks)
        .onMessage(
            AgentEvent.NetworksApplied.class,
            it -> run(() -> session.notifyNetworksApplied(it.state())))
        .onMessage(AgentMessage.Ask.class, it -> run(() -> requestRouter.handle(it)))
        .onMessage(ReportsStored.class, this::onReportsStored)
        .onMessage(AgentEvent.TaskReported.class, this::onReported)
        .onMessage(ProcessWatch.ProcessReport.class, it -> run(() -> session.report(it.report())))
        .onMessage(SampleUsage.class, due -> onSampleUsage())
        .onMessage(AgentEvent.TaskRemoved.class, this::onTaskGone)
        .onMessage(AgentEvent.ControllerDied.class, it -> run(() -> tasks.restartController(it)))
        .onMessage(AgentEvent.TaskReloaded.class, this::onReloaded)
        .onMessage(Leave.class, this::onLeave)
        .onMessage(Stop.class, this::onStop)
        .onMessage(AgentEvent.LeaveCleanup.class, done -> onLeft())
        .onMessage(AgentEvent.DescriptionChanged.class, this::onDescribed)
        .onMessage(AgentEvent.EngineConnection.class, this::onEngineConnection)
        .onMessage(AgentEvent.EngineCondition.class, this::onEngineCondition)
        .onMessage(AgentEvent.HostChecked.class, this::onHostChecked)
        .onMessage(
            AgentEvent.ContainerChanged.class,
            it -> run(() -> tasks.onContainerEvent(it.task(), it.signal())))
        .onMessage(
            AgentEvent.ContainersListed.class,
            it -> run(() -> tasks.onContainersListed(it.containers(), session.isRegistered())))
        .onMessage(Tick.class, this::onTick)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<AgentMessage> onPostStop() {
    requestRouter.parts().transfers().close();
    calls.close();
    return Behaviors.same();
  }

  private Behavior<AgentMessage> connect(ActorRef<DispatcherMessage> dispatcher) {
    ActorRef<DispatcherMessage> previous = session.dispatcher();
    if (previous != null) {
      getContext().unwatch(previous);
    }
    getContext().watchWith(dispatcher, new AgentEvent.DispatcherGone(dispatcher));
    fence.reset();
    conditions.setOutdatedLeader(fence.condition());
    session.connect(dispatcher);
    networks.setLeaderConnected(false);
    conditions.checkHost(); // The last session may have ended because the host's address changed.
    return this;
  }

  /** Stretches the periodic timers by the leader's factor ("pace"), which grows with the swarm. */
  private Behavior<AgentMessage> onPaceChanged(Frame.Pace pace) {
    return Behaviors.withTimers(
        timers -> {
          pace.startTimer(timers, Tick.HEARTBEAT, settings.heartbeatInterval());
          pace.startTimer(timers, Tick.RESEND, settings.resendInterval());
          pace.startTimer(
              timers,
              Tick.REFRESH_ASSIGNMENTS,
              settings.describeInterval().multipliedBy(REFRESH_MULTIPLIER));
          return onTick(Tick.HEARTBEAT);
        });
  }

  private Behavior<AgentMessage> onRegisterAgain(RegisterAgain again) {
    return session.isConnectedTo(again.dispatcher()) ? connect(again.dispatcher()) : this;
  }

  private Behavior<AgentMessage> onDispatcherGone(AgentEvent.DispatcherGone message) {
    if (session.isConnectedTo(message.dispatcher())) {
      session.connect(null);
      networks.setLeaderConnected(false);
      LOG.info("lost the manager; the tasks keep running");
    }
    return this;
  }

  private Behavior<AgentMessage> onNetworks(AgentMessage.Networks message) {
    fence.receive(message.update());
    return applyAll(List.of());
  }

  private Behavior<AgentMessage> applyAll(List<Assignments> accepted) {
    fence.takeNetworkUpdates().forEach(networks::update);
    conditions.setOutdatedLeader(fence.condition());
    accepted.forEach(this::apply);
    return this;
  }

  private void apply(Assignments assignments) {
    if (!session.accept(assignments)) { // false if they are out of order
      LOG.info(
          "ignored outdated assignments: term {}, number {}",
          assignments.term(),
          assignments.generation());
      return;
    }
    assignments.tasks().forEach(this::assign);
    assignments.dropped().forEach(id -> tasks.tell(id, Signal.DELETE));
    tasks.pruneNetworks();
    if (!assignments.tasks().isEmpty()) {
      monitor.tell(new EngineMonitor.CheckSoon());
    }
    if (assignments.complete()) { // the full list of the node's tasks
      networks.setLeaderConnected(true);
      Set<TaskId> assignedIds = new HashSet<>();
      assignments.tasks().forEach(task -> assignedIds.add(task.id()));
      tasks.tellAll(id -> !assignedIds.contains(id), Signal.DELETE);
      monitor.tell(new EngineMonitor.ListContainers());
    }
  }

  private void assign(AssignedTask task) {
    if (task.nodeId().equals(node)) {
      tasks.assign(task);
      usage.onAssigned(task);
      processes.onAssigned(task);
    } else {
      LOG.warn("ignored task {}, which is for node {}", task.id(), task.nodeId());
    }
  }

  private Behavior<AgentMessage> onReloaded(AgentEvent.TaskReloaded message) {
    tasks.onReloaded(message);
    return finishLeavingIfEmpty();
  }

  private Behavior<AgentMessage> onTaskGone(AgentEvent.TaskRemoved message) {
    tasks.forget(message.task());
    usage.forget(message.task());
    processes.forget(message.task());
    return finishLeavingIfEmpty();
  }

  private Behavior<AgentMessage> onLeave(Leave message) {
    leaveRequesters.add(message.replyTo());
    session.startLeaving();
    tasks.tellAll(id -> true, Signal.DELETE);
    return finishLeavingIfEmpty();
  }

  private Behavior<AgentMessage> onStop(Stop message) {
    session.notifyRestarting();
    message.replyTo().tell(Done.getInstance());
    return Behaviors.stopped();
  }

  private Behavior<AgentMessage> finishLeavingIfEmpty() {
    if (leaveRequesters.isEmpty() || !tasks.isEmpty()) {
      return this;
    }
    CompletableFuture<Done> unmounted =
        calls.runWithoutTimeout(
            () -> {
              volumes.unmountAll();
              return Done.getInstance();
            });
    getContext()
        .pipeToSelf(
            CompletableFuture.allOf(tasks.leaveNetworks(), unmounted),
            (result, error) -> AgentEvent.LeaveCleanup.DONE);
    return this;
  }

  private Behavior<AgentMessage> onLeft() {
    session.finishLeaving();
    leaveRequesters.forEach(requester -> requester.tell(Done.getInstance()));
    return Behaviors.stopped();
  }

  private Behavior<AgentMessage> onReported(AgentEvent.TaskReported message) {
    usage.onStatus(message.report().id(), message.report().status(), true);
    processes.onReported(message.report().id(), message.report().status());
    return Behaviors.withTimers(
        timers -> {
          if (!message.isTransient()) {
            timers.cancel(Tick.FLUSH_REPORTS);
            return run(() -> session.report(message.report()));
          }
          if (!timers.isTimerActive(Tick.FLUSH_REPORTS)) {
            timers.startSingleTimer(Tick.FLUSH_REPORTS, TaskReport.MAX_DELAY);
          }
          return run(() -> session.queueReport(message.report()));
        });
  }

  private Behavior<AgentMessage> onSampleUsage() {
    var _ =
        calls.runSlowCall(
            settings.callTimeout(),
            () -> {
              usage.sample();
              return Done.getInstance();
            });
    return Behaviors.withTimers(
        timers -> run(() -> timers.startSingleTimer(SampleUsage.DUE, usage.untilNextSample())));
  }

  private Behavior<AgentMessage> onReportsStored(ReportsStored message) {
    session.acknowledge(message.batch()).forEach(tasks::onReportStored);
    return this;
  }

  private Behavior<AgentMessage> run(Runnable action) {
    action.run();
    return this;
  }

  private Behavior<AgentMessage> onDescribed(AgentEvent.DescriptionChanged message) {
    return run(() -> session.updateDescription(storedDescription.save(message.description())));
  }

  private Behavior<AgentMessage> onEngineConnection(AgentEvent.EngineConnection message) {
    tasks.tellAll(id -> message.connected(), Signal.INSPECT);
    return this;
  }

  private Behavior<AgentMessage> onEngineCondition(AgentEvent.EngineCondition message) {
    boolean isFirstFailure = !conditions.isEngineDown();
    conditions.setEngineCondition(message.condition());
    if (conditions.isEngineDown() && processes.hasRunningContainer()) {
      storedDescription.takeStored().ifPresent(session::updateDescription);
    }
    return Behaviors.withTimers(
        timers -> {
          if (isFirstFailure) {
            timers.startSingleTimer(
                Tick.ENGINE_GRACE_EXPIRED, settings.engineGrace().minus(message.age()));
          }
          return onTick(Tick.HEARTBEAT);
        });
  }

  /** Reports problems immediately, because the next heartbeat may be far off in a large swarm. */
  private Behavior<AgentMessage> onHostChecked(AgentEvent.HostChecked message) {
    conditions.setHostConditions(message.conditions());
    return conditions.all().isEmpty() ? this : onTick(Tick.HEARTBEAT);
  }

  /**
   * Whether to send heartbeats. A node whose Docker Engine stays unreachable stops them and counts
   * as down, so that its volumes and tasks can move, but not while one of its containers runs.
   */
  private boolean isAlive() {
    return !conditions.isPastEngineGrace() || processes.hasRunningContainer();
  }

  private Behavior<AgentMessage> onTick(Tick tick) {
    switch (tick) {
      case HEARTBEAT -> session.heartbeat(clock.instant(), conditions.all(), isAlive());
      case CHECK_HOST -> {
        conditions.checkHost();
        fence.storeLogPosition(); // the leader's, to detect one that has lost events
      }
      case ENGINE_GRACE_EXPIRED -> conditions.endEngineGrace();
      case FLUSH_REPORTS -> session.flushReports();
      case RESEND -> session.resend();
      case REFRESH_ASSIGNMENTS -> session.refresh();
    }
    return this;
  }
}
