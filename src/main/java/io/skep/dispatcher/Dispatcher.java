package io.skep.dispatcher;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.node.NodeCommand.ReportNetworkRepairs;
import io.skep.entity.task.TaskCommand.SetTaskStatus;
import io.skep.model.Cause;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.RegisterAgain;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.DispatcherMessage.Describe;
import io.skep.protocol.DispatcherMessage.Heartbeat;
import io.skep.protocol.DispatcherMessage.Leave;
import io.skep.protocol.DispatcherMessage.Leaving;
import io.skep.protocol.DispatcherMessage.NetworksApplied;
import io.skep.protocol.DispatcherMessage.Register;
import io.skep.protocol.DispatcherMessage.Reports;
import io.skep.protocol.DispatcherMessage.Stopping;
import io.skep.protocol.Frame;
import io.skep.protocol.TaskReport;
import io.skep.protocol.secret.SecretDrivers;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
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
 * The leader's actor that sends each node its tasks, turns the nodes' reports into commands, and
 * records which nodes are ready. Its state is the sessions; all else comes from the view, this
 * manager's copy of the swarm state. The backlog holds the events that it has yet to process.
 */
public final class Dispatcher extends AbstractBehavior<DispatcherMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration MIN_CHECK_INTERVAL = Duration.ofMillis(250);

  /** The maximum time between two node checks, used while all nodes send their heartbeats. */
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The minimum time between two network repair events of one node, because another program may
   * change a setting constantly. The node's own log lists all repairs.
   */
  private static final Duration REPAIR_EVENT_INTERVAL = Duration.ofMinutes(5);

  /** Large swarms slow heartbeats by a factor N, and batch events for N - 1 times this delay. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(30);

  enum Tick implements DispatcherMessage {
    CHECK_NODES,
    BACKLOG_CHANGED,
    FLUSH_BACKLOG,
    FLUSH_REPORTS
  }

  /** A second host has tried to connect as this node. */
  record SecondHost(NodeId node, NodeCondition condition) implements DispatcherMessage {}

  private record AgentTerminated(NodeId node, ActorRef<AgentMessage> agent)
      implements DispatcherMessage {}

  private record StoreResult(Reports reports, List<TaskReport> unstored)
      implements DispatcherMessage {}

  private record NodeCommandResult(NodeMonitor.SentCommand sent, @Nullable CommandResult outcome)
      implements DispatcherMessage {}

  private final LiveView liveView;
  private final Commands commands;
  private final InstantSource clock;
  private final IdSource ids;
  private final Map<NodeId, Instant> lastRepairEvents = new HashMap<>();
  private final TimerScheduler<DispatcherMessage> timers;
  private final Backlog backlog;
  private final List<Reports> pendingReports = new ArrayList<>();
  private final AgentSessions agentSessions; // delays a stop until traffic has left the task
  private final DriverSecrets driverSecrets; // values from secret driver plugins
  private final NodeMonitor nodeMonitor;
  private final Supplier<Set<NodeId>> unreachable; // according to gossip
  private final HostProbe hostProbe; // tells a dead host from a dead Skep daemon
  private final SilentNodeProber silentNodeProber; // for nodes without heartbeats
  private final EndedContainers endedContainers; // ended on nodes that cannot report it
  private final LongSupplier nanoTime;
  private final NodeClocks clocks;
  private SwarmView view;

  private Dispatcher(
      ActorContext<DispatcherMessage> context,
      TimerScheduler<DispatcherMessage> timers,
      LiveView liveView,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      long term,
      Decrypter decrypter,
      SecretDrivers drivers,
      NodeMonitoring nodeMonitoring) {
    super(context);
    this.timers = timers;
    this.liveView = liveView;
    this.commands = commands;
    this.clock = clock;
    this.ids = ids;
    this.unreachable = nodeMonitoring.unreachable();
    this.hostProbe = nodeMonitoring.hosts();
    this.silentNodeProber = new SilentNodeProber(nodeMonitoring.taskProber().get());
    this.nanoTime = nodeMonitoring.nanoTime();
    this.clocks = nodeMonitoring.clocks();
    this.agentSessions =
        new AgentSessions(term, new AssignmentBuilder(decrypter), nodeMonitoring.settings());
    this.nodeMonitor =
        new NodeMonitor(
            commands,
            clock,
            ids,
            nodeMonitoring.nanoTime(),
            nodeMonitoring.settings(),
            (sent, outcome) ->
                context.pipeToSelf(
                    outcome, (result, failure) -> new NodeCommandResult(sent, result)));
    ActorRef<DispatcherMessage> self = context.getSelf();
    this.backlog = new Backlog(() -> self.tell(Tick.BACKLOG_CHANGED));
    this.view = liveView.addListener(backlog);
    this.driverSecrets = new DriverSecrets(drivers, self::tell, this::reject);
    agentSessions.setSecretSupplier(tasks -> driverSecrets.supply(view, tasks));
    nodeMonitor.onBecameLeader(view);
    this.endedContainers =
        new EndedContainers(view, nodeMonitoring.settings().restartGrace(), nanoTime.getAsLong());
    timers.startSingleTimer(Tick.CHECK_NODES, MIN_CHECK_INTERVAL);
  }

  /**
   * Creates the dispatcher for one term of leadership, which is sent with every assignment. Nodes
   * that were up get time to register before they count as down.
   *
   * @param decrypter decrypts registry credentials, which only the node that pulls the image gets
   */
  public static Behavior<DispatcherMessage> create(
      LiveView liveView,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      long term,
      Decrypter decrypter,
      SecretDrivers drivers,
      NodeMonitoring nodeMonitoring) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new Dispatcher(
                        context,
                        timers,
                        liveView,
                        commands,
                        clock,
                        ids,
                        term,
                        decrypter,
                        drivers,
                        nodeMonitoring)));
  }

  @Override
  public Receive<DispatcherMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(Register.class, this::register)
        .onMessage(Describe.class, this::describe)
        .onMessage(Heartbeat.class, this::heartbeat)
        .onMessage(DispatcherMessage.Unhealthy.class, this::onUnhealthy)
        .onMessage(SecondHost.class, this::secondHost)
        .onMessage(Reports.class, this::reports)
        .onMessage(NetworksApplied.class, this::onNetworksApplied)
        .onMessageEquals(Tick.BACKLOG_CHANGED, this::onBacklogChanged)
        .onMessageEquals(Tick.FLUSH_BACKLOG, this::processBacklog)
        .onMessageEquals(Tick.FLUSH_REPORTS, this::flushReports)
        .onMessage(StoreResult.class, this::onStoreResult)
        .onMessage(NodeCommandResult.class, this::onNodeCommandResult)
        .onMessage(DriverSecrets.Answered.class, this::onSecretsReady)
        .onMessage(Leaving.class, this::leaving)
        .onMessage(Leave.class, this::leave)
        .onMessage(Stopping.class, this::stopping)
        .onMessageEquals(Tick.CHECK_NODES, this::checkNodes)
        .onMessage(AgentTerminated.class, this::onAgentTerminated)
        .onSignal(PostStop.class, signal -> stopListening())
        .onSignal(PreRestart.class, signal -> stopListening())
        .build();
  }

  private Behavior<DispatcherMessage> stopListening() {
    liveView.removeListener(backlog);
    driverSecrets.cancelAll();
    silentNodeProber.close();
    return this;
  }

  private Behavior<DispatcherMessage> register(Register register) {
    NodeId node = register.node();
    if (!timers.isTimerActive(Tick.FLUSH_BACKLOG) || view.node(node).isEmpty()) {
      processBacklog();
    }
    getContext().watchWith(register.agent(), new AgentTerminated(node, register.agent()));
    driverSecrets.onRegistered(
        view, node, register.description().release(), register.needPayloads());
    agentSessions.open(node, register.agent(), view, register.needPayloads());
    nodeMonitor.onRegistered(view, node, register.description());
    return this;
  }

  private Behavior<DispatcherMessage> onSecretsReady(DriverSecrets.Answered answered) {
    driverSecrets.deliver(view, answered.task(), id -> agentSessions.resend(view, id));
    return this;
  }

  /** Rejects a task on behalf of its agent, and checks later whether that was stored. */
  private void reject(AssignedTask task, String error) {
    Instant now = clock.instant();
    TaskStatus status = new TaskStatus(now, TaskState.REJECTED, "preparing", error, null, null);
    Meta meta = new Meta(now, Principal.system("dispatcher"), Cause.event(task.causeIndex()));
    var _ = commands.task(task.id(), new SetTaskStatus(status), meta);
    DriverSecrets.Answered retry = new DriverSecrets.Answered(task.id());
    timers.startSingleTimer(retry, retry, RETRY_DELAY);
  }

  private Behavior<DispatcherMessage> describe(Describe describe) {
    NodeDescription before =
        view.node(describe.node()).map(node -> node.value().description()).orElse(null);
    // The reason is logged as the cause of the event.
    String reason = describe.description().differsOnlyInRoutes(before) ? "routes" : "describe";
    nodeMonitor.onDescribed(describe.node(), reason, describe.description());
    return onSignOfLife(describe.node());
  }

  private Behavior<DispatcherMessage> heartbeat(Heartbeat heartbeat) {
    if (agentSessions.belongsTo(heartbeat.node(), heartbeat.agent())) {
      Instant sentAt = heartbeat.at();
      if (sentAt != null) {
        clocks.addSample(heartbeat.node(), sentAt, clock.instant());
      }
      nodeMonitor.onConditionsReported(view, heartbeat.node(), heartbeat.conditions());
      return onSignOfLife(heartbeat.node());
    }
    // The agent registered with an earlier dispatcher, or another session replaced this one.
    heartbeat.agent().tell(new RegisterAgain(getContext().getSelf()));
    return this;
  }

  private Behavior<DispatcherMessage> onUnhealthy(DispatcherMessage.Unhealthy unhealthy) {
    nodeMonitor.onConditionsReported(view, unhealthy.node(), unhealthy.conditions());
    return this;
  }

  private Behavior<DispatcherMessage> secondHost(SecondHost second) {
    nodeMonitor.onDetectedByLeader(second.node(), second.condition());
    return this;
  }

  private Behavior<DispatcherMessage> onNetworksApplied(NetworksApplied message) {
    agentSessions.onNetworksApplied(message.node(), message.agent(), message.version());
    silentNodeProber.onNetworksApplied(view, message.node());
    Instant now = monotonicNow();
    Instant last = lastRepairEvents.get(message.node());
    if (!message.repairs().isEmpty()
        && (last == null || last.plus(REPAIR_EVENT_INTERVAL).isBefore(now))) {
      lastRepairEvents.put(message.node(), now);
      Principal node = Principal.node(message.node());
      Meta meta =
          new Meta(clock.instant(), node, Cause.command(ids.next(), "repair of the networks"));
      var _ = commands.node(message.node(), new ReportNetworkRepairs(message.repairs()), meta);
    }
    agentSessions.sendDelayedStops(view, monotonicNow());
    return this;
  }

  private Behavior<DispatcherMessage> onSignOfLife(NodeId node) {
    if (agentSessions.isOpen(node)) {
      nodeMonitor.onSignOfLife(view, node, "heartbeat");
    }
    return this;
  }

  private Behavior<DispatcherMessage> leaving(Leaving leaving) { // still stopping its tasks
    if (agentSessions.isOpen(leaving.node())) {
      nodeMonitor.onLeaving(leaving.node());
    }
    return this;
  }

  private Behavior<DispatcherMessage> leave(Leave leave) {
    if (agentSessions.isOpen(leave.node())) {
      agentSessions.close(leave.node());
      nodeMonitor.onLeft(leave.node());
    }
    return this;
  }

  private Behavior<DispatcherMessage> stopping(Stopping stopping) { // its daemon will be back
    if (agentSessions.isOpen(stopping.node())) {
      nodeMonitor.onStopping(view, stopping.node());
    }
    return this;
  }

  /**
   * Checks which nodes are down. A node whose host answers a probe gets a grace period only if it
   * has no session: a session without heartbeats means that more than the Skep daemon has failed.
   */
  private Behavior<DispatcherMessage> checkNodes() {
    agentSessions.sendDelayedStops(view, monotonicNow());
    Map<NodeId, String> silent = nodeMonitor.hostsToProbe(view);
    hostProbe.probe(silent);
    endedContainers
        .statusChanges(
            view,
            silentNodeProber.probe(view, silent.keySet()),
            nanoTime.getAsLong(),
            clock.instant())
        .forEach(this::setTaskStatus);
    Predicate<NodeId> hostIsIntact =
        node -> hostProbe.hasAnswered(node) && !silentNodeProber.hasRebooted(view, node);
    Set<NodeId> absent = new HashSet<>(unreachable.get());
    absent.addAll(hostProbe.nodesWithoutDaemon(agentSessions::isOpen));
    nodeMonitor.check(
        view,
        // The three tests: the host answers; only its daemon is gone; it has rebooted.
        new LifeSigns(
            absent,
            hostIsIntact,
            node -> !agentSessions.isOpen(node) && hostIsIntact.test(node),
            node -> hostProbe.hasAnswered(node) && silentNodeProber.hasRebooted(view, node)));
    Duration delay = Collections.min(List.of(nodeMonitor.timeUntilNextCheck(), MAX_CHECK_INTERVAL));
    timers.startSingleTimer(Tick.CHECK_NODES, Collections.max(List.of(delay, MIN_CHECK_INTERVAL)));
    return this;
  }

  private Instant monotonicNow() {
    return Instant.EPOCH.plusNanos(nanoTime.getAsLong());
  }

  private void setTaskStatus(TaskId task, TaskStatus status) {
    Cause cause = Cause.event(EndedContainers.causeIndex(view, task));
    Meta meta = new Meta(clock.instant(), Principal.system("dispatcher"), cause);
    var _ = commands.task(task, new SetTaskStatus(status), meta);
  }

  private Behavior<DispatcherMessage> onAgentTerminated(AgentTerminated gone) {
    agentSessions.close(gone.node(), gone.agent());
    if (!agentSessions.isOpen(gone.node())) {
      clocks.forget(gone.node());
    }
    return this;
  }

  private Duration batchDelay() {
    return BATCH_DELAY.multipliedBy(Frame.Pace.forNodeCount(view.nodes().size()).factor() - 1L);
  }

  private Behavior<DispatcherMessage> onBacklogChanged() {
    Duration delay = batchDelay();
    if (delay.isZero()) {
      return processBacklog();
    }
    timers.startSingleTimer(Tick.FLUSH_BACKLOG, delay);
    return this;
  }

  private Behavior<DispatcherMessage> processBacklog() {
    backlog.takeAll().ifPresent(this::processBacklog);
    return this;
  }

  private void processBacklog(Backlog.Batch batch) {
    SwarmView before = view;
    view = batch.view();
    driverSecrets.dropUnneeded(view);
    agentSessions.applyChanges(before, view, batch.events(), monotonicNow());
    agentSessions.sendDelayedStops(view, monotonicNow());
    batch.events().forEach(nodeMonitor::onEvent);
    endedContainers.track(view, batch.events(), nanoTime.getAsLong());
    OverlapWarnings.log(before, view, batch.events()); // subnets that overlap a host's routes
  }

  /** Queues the reports. In a large swarm, those of many nodes share one Raft log entry. */
  private Behavior<DispatcherMessage> reports(Reports reports) {
    pendingReports.add(reports);
    if (batchDelay().isZero()) {
      flushReports();
    } else if (pendingReports.size() == 1) {
      timers.startSingleTimer(Tick.FLUSH_REPORTS, batchDelay().dividedBy(2));
    }
    return onSignOfLife(reports.node());
  }

  private Behavior<DispatcherMessage> flushReports() {
    pendingReports.forEach(reports -> store(reports, reports.reports()));
    pendingReports.clear();
    return this;
  }

  private void store(Reports reports, List<TaskReport> taskReports) {
    Principal principal = Principal.node(reports.node());
    CompletionStage<List<TaskReport>> unstored =
        CompletableFuture.completedFuture(new ArrayList<>());
    for (List<TaskReport> batch : ReportBatches.of(taskReports)) {
      TaskReport first = batch.getFirst();
      Meta meta = new Meta(clock.instant(), principal, Cause.event(first.causeIndex()));
      unstored =
          unstored.thenCombine(
              commands.task(first.id(), ReportBatches.command(reports.node(), batch), meta),
              (list, commandResult) -> {
                if (commandResult instanceof CommandResult.Unavailable) {
                  list.addAll(batch);
                }
                return list;
              });
    }
    getContext()
        .pipeToSelf(
            unstored,
            (list, failure) -> new StoreResult(reports, list == null ? taskReports : list));
  }

  /** Acknowledges the reports once all are stored; retries the rest while the session is open. */
  private Behavior<DispatcherMessage> onStoreResult(StoreResult stored) {
    Reports reports = stored.reports();
    if (stored.unstored().isEmpty()) {
      reports.agent().tell(new ReportsStored(reports.batch()));
    } else if (agentSessions.isOpen(reports.node())) {
      Reports retry =
          new Reports(reports.node(), reports.batch(), stored.unstored(), reports.agent());
      timers.startSingleTimer(retry, retry, RETRY_DELAY);
    }
    return this;
  }

  private Behavior<DispatcherMessage> onNodeCommandResult(NodeCommandResult result) {
    if (!(result.outcome() instanceof CommandResult.Done)) {
      NodeMonitor.SentCommand sent = result.sent();
      if (!(result.outcome() instanceof CommandResult.Refused)) {
        nodeMonitor.onNotStored(sent);
      }
      LOG.warn("command {} for node {} failed: {}", sent.command(), sent.node(), result.outcome());
    }
    return this;
  }
}
