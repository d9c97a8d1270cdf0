package io.skep.dispatcher;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.node.NodeCommand.ReportRepairs;
import io.skep.entity.task.TaskCommand.SettleTaskStatus;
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
import io.skep.protocol.AgentMessage.Again;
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
 * records which nodes are ready. Its state is the sessions; all else comes from the view.
 */
public final class Dispatcher extends AbstractBehavior<DispatcherMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration LOOK = Duration.ofMillis(250);

  /** The maximum time between two node checks, used while all nodes send their heartbeats. */
  private static final Duration CALM_LOOK = Duration.ofSeconds(1);

  /**
   * The minimum time between two network repair events of one node, because another program may
   * change a setting constantly. The node's own log lists all repairs.
   */
  private static final Duration REPAIRS = Duration.ofMinutes(5);

  /** The batching delay for events, per step by which a large swarm slows its heartbeats. */
  private static final Duration REST = Duration.ofMillis(30);

  enum Tick implements DispatcherMessage {
    LOOK,
    CHANGED,
    RESTED,
    GATHERED
  }

  /** A second host has tried to connect as this node. */
  record SecondHost(NodeId node, NodeCondition condition) implements DispatcherMessage {}

  private record Gone(NodeId node, ActorRef<AgentMessage> agent) implements DispatcherMessage {}

  private record Stored(Reports reports, List<TaskReport> left) implements DispatcherMessage {}

  private record Noted(NodeMonitor.Asked asked, @Nullable CommandResult outcome)
      implements DispatcherMessage {}

  private final LiveView live;
  private final Commands commands;
  private final InstantSource clock;
  private final IdSource ids;
  private final Map<NodeId, Instant> repaired = new HashMap<>();
  private final TimerScheduler<DispatcherMessage> timers;
  private final Backlog backlog;
  private final List<Reports> gathered = new ArrayList<>();
  private final AgentSessions agentSessions;
  private final DriverSecrets driverSecrets;
  private final NodeMonitor nodes;
  private final Supplier<Set<NodeId>> unreachable;
  private final HostProbe hosts;
  private final AbsentNodes absentNodes;
  private final EndedContainers ended;
  private final LongSupplier nanos;
  private final NodeClocks clocks;
  private SwarmView seen;

  private Dispatcher(
      ActorContext<DispatcherMessage> context,
      TimerScheduler<DispatcherMessage> timers,
      LiveView live,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      long term,
      Decrypter decrypter,
      SecretDrivers drivers,
      NodeMonitoring nodeMonitoring) {
    super(context);
    this.timers = timers;
    this.live = live;
    this.commands = commands;
    this.clock = clock;
    this.ids = ids;
    this.unreachable = nodeMonitoring.unreachable();
    this.hosts = nodeMonitoring.hosts();
    this.absentNodes = new AbsentNodes(nodeMonitoring.tasks().get());
    this.nanos = nodeMonitoring.nanos();
    this.clocks = nodeMonitoring.clocks();
    this.agentSessions =
        new AgentSessions(term, new Assignment(decrypter), nodeMonitoring.settings());
    this.nodes =
        new NodeMonitor(
            commands,
            clock,
            ids,
            nodeMonitoring.nanos(),
            nodeMonitoring.settings(),
            (asked, outcome) ->
                context.pipeToSelf(outcome, (result, failure) -> new Noted(asked, result)));
    ActorRef<DispatcherMessage> self = context.getSelf();
    this.backlog = new Backlog(() -> self.tell(Tick.CHANGED));
    this.seen = live.listen(backlog);
    this.driverSecrets = new DriverSecrets(drivers, self::tell, this::reject);
    agentSessions.supplyBy(tasks -> driverSecrets.supply(seen, tasks));
    nodes.takeOver(seen);
    this.ended =
        new EndedContainers(seen, nodeMonitoring.settings().restartGrace(), nanos.getAsLong());
    timers.startSingleTimer(Tick.LOOK, LOOK);
  }

  /**
   * Creates the dispatcher for one term of leadership. Nodes that were up get time to register
   * before they count as down.
   *
   * @param term is sent with every assignment
   * @param decrypter decrypts the registry credentials of services, which only the node that pulls
   *     the image gets
   */
  public static Behavior<DispatcherMessage> create(
      LiveView live,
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
                        live,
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
        .onMessage(DispatcherMessage.Unwell.class, this::unwell)
        .onMessage(SecondHost.class, this::secondHost)
        .onMessage(Reports.class, this::reports)
        .onMessage(NetworksApplied.class, this::applied)
        .onMessageEquals(Tick.CHANGED, this::changed)
        .onMessageEquals(Tick.RESTED, this::follow)
        .onMessageEquals(Tick.GATHERED, this::storeGathered)
        .onMessage(Stored.class, this::stored)
        .onMessage(Noted.class, this::noted)
        .onMessage(DriverSecrets.Answered.class, this::answered)
        .onMessage(Leaving.class, this::leaving)
        .onMessage(Leave.class, this::leave)
        .onMessage(Stopping.class, this::stopping)
        .onMessageEquals(Tick.LOOK, this::look)
        .onMessage(Gone.class, this::gone)
        .onSignal(PostStop.class, signal -> stopListening())
        .onSignal(PreRestart.class, signal -> stopListening())
        .build();
  }

  private Behavior<DispatcherMessage> stopListening() {
    live.unlisten(backlog);
    driverSecrets.close();
    absentNodes.close();
    return this;
  }

  private Behavior<DispatcherMessage> register(Register register) {
    NodeId node = register.node();
    if (!timers.isTimerActive(Tick.RESTED) || seen.node(node).isEmpty()) {
      follow();
    }
    getContext().watchWith(register.agent(), new Gone(node, register.agent()));
    driverSecrets.registered(seen, node, register.description().release(), register.lacking());
    agentSessions.open(node, register.agent(), seen, register.lacking());
    nodes.registered(seen, node, register.description());
    return this;
  }

  private Behavior<DispatcherMessage> answered(DriverSecrets.Answered answered) {
    driverSecrets.deliver(seen, answered.task(), id -> agentSessions.resend(seen, id));
    return this;
  }

  /** Rejects a task on behalf of its agent, and checks later whether that was stored. */
  private void reject(AssignedTask task, String error) {
    Instant now = clock.instant();
    TaskStatus status = new TaskStatus(now, TaskState.REJECTED, "preparing", error, null, null);
    Meta meta = new Meta(now, Principal.system("dispatcher"), Cause.event(task.causeIndex()));
    var _ = commands.task(task.id(), new SettleTaskStatus(status), meta);
    DriverSecrets.Answered again = new DriverSecrets.Answered(task.id());
    timers.startSingleTimer(again, again, RETRY);
  }

  private Behavior<DispatcherMessage> describe(Describe describe) {
    NodeDescription before =
        seen.node(describe.node()).map(node -> node.value().description()).orElse(null);
    String why = describe.description().onlyReroutes(before) ? "routes" : "describe";
    nodes.described(describe.node(), why, describe.description());
    return heard(describe.node());
  }

  private Behavior<DispatcherMessage> heartbeat(Heartbeat heartbeat) {
    if (agentSessions.isWith(heartbeat.node(), heartbeat.agent())) {
      Instant there = heartbeat.at();
      if (there != null) {
        clocks.heard(heartbeat.node(), there, clock.instant());
      }
      nodes.reported(seen, heartbeat.node(), heartbeat.conditions());
      return heard(heartbeat.node());
    }
    // The agent registered with an earlier dispatcher, or another session replaced this one.
    heartbeat.agent().tell(new Again(getContext().getSelf()));
    return this;
  }

  private Behavior<DispatcherMessage> unwell(DispatcherMessage.Unwell unwell) {
    nodes.reported(seen, unwell.node(), unwell.conditions());
    return this;
  }

  private Behavior<DispatcherMessage> secondHost(SecondHost second) {
    nodes.observed(second.node(), second.condition());
    return this;
  }

  private Behavior<DispatcherMessage> applied(NetworksApplied message) {
    agentSessions.applied(message.node(), message.agent(), message.version());
    absentNodes.applied(seen, message.node());
    Instant now = steady();
    Instant last = repaired.get(message.node());
    if (!message.repairs().isEmpty() && (last == null || last.plus(REPAIRS).isBefore(now))) {
      repaired.put(message.node(), now);
      Principal node = Principal.node(message.node());
      Meta meta =
          new Meta(clock.instant(), node, Cause.command(ids.next(), "repair of the networks"));
      var _ = commands.node(message.node(), new ReportRepairs(message.repairs()), meta);
    }
    agentSessions.releaseDrained(seen, steady());
    return this;
  }

  private Behavior<DispatcherMessage> heard(NodeId node) {
    if (agentSessions.isOpen(node)) {
      nodes.heard(seen, node, "heartbeat");
    }
    return this;
  }

  private Behavior<DispatcherMessage> leaving(Leaving leaving) {
    if (agentSessions.isOpen(leaving.node())) {
      nodes.leaving(leaving.node());
    }
    return this;
  }

  private Behavior<DispatcherMessage> leave(Leave leave) {
    if (agentSessions.isOpen(leave.node())) {
      agentSessions.close(leave.node());
      nodes.left(leave.node());
    }
    return this;
  }

  private Behavior<DispatcherMessage> stopping(Stopping stopping) {
    if (agentSessions.isOpen(stopping.node())) {
      nodes.stopping(seen, stopping.node());
    }
    return this;
  }

  /**
   * Checks which nodes are down. A host that answers a probe excuses its node only if the node has
   * no session: with a session but no heartbeats, more than the daemon has failed.
   */
  private Behavior<DispatcherMessage> look() {
    agentSessions.releaseDrained(seen, steady());
    Map<NodeId, String> silent = nodes.silent(seen);
    hosts.ask(silent);
    ended
        .look(seen, absentNodes.ask(seen, silent.keySet()), nanos.getAsLong(), clock.instant())
        .forEach(this::settle);
    Predicate<NodeId> intact = node -> hosts.answers(node) && !absentNodes.hasRebooted(seen, node);
    Set<NodeId> absent = new HashSet<>(unreachable.get());
    absent.addAll(hosts.absent(agentSessions::isOpen));
    nodes.look(
        seen,
        new LifeSigns(
            absent,
            intact,
            node -> !agentSessions.isOpen(node) && intact.test(node),
            node -> hosts.answers(node) && absentNodes.hasRebooted(seen, node)));
    Duration calm = Collections.min(List.of(nodes.calm(), CALM_LOOK));
    timers.startSingleTimer(Tick.LOOK, Collections.max(List.of(calm, LOOK)));
    return this;
  }

  /** Returns a monotonic time for timeouts, which wall clock changes do not affect. */
  private Instant steady() {
    return Instant.EPOCH.plusNanos(nanos.getAsLong());
  }

  private void settle(TaskId task, TaskStatus status) {
    Cause cause = Cause.event(EndedContainers.cause(seen, task));
    Meta meta = new Meta(clock.instant(), Principal.system("dispatcher"), cause);
    var _ = commands.task(task, new SettleTaskStatus(status), meta);
  }

  private Behavior<DispatcherMessage> gone(Gone gone) {
    agentSessions.close(gone.node(), gone.agent());
    if (!agentSessions.isOpen(gone.node())) {
      clocks.forget(gone.node());
    }
    return this;
  }

  private Duration rest() {
    return REST.multipliedBy(Frame.Pace.of(seen.nodes().size()).factor() - 1L);
  }

  private Behavior<DispatcherMessage> changed() {
    Duration rest = rest();
    if (rest.isZero()) {
      return follow();
    }
    timers.startSingleTimer(Tick.RESTED, rest);
    return this;
  }

  private Behavior<DispatcherMessage> follow() {
    backlog.take().ifPresent(this::follow);
    return this;
  }

  private void follow(Backlog.Part part) {
    SwarmView before = seen;
    seen = part.view();
    driverSecrets.forgetSettled(seen);
    agentSessions.follow(before, seen, part.events(), steady());
    agentSessions.releaseDrained(seen, steady());
    part.events().forEach(nodes::follow);
    ended.follow(seen, part.events(), nanos.getAsLong());
    OverlapWarnings.log(before, seen, part.events());
  }

  /** Queues the reports. In a large swarm, those of many nodes share one Raft log entry. */
  private Behavior<DispatcherMessage> reports(Reports reports) {
    gathered.add(reports);
    if (rest().isZero()) {
      storeGathered();
    } else if (gathered.size() == 1) {
      timers.startSingleTimer(Tick.GATHERED, rest().dividedBy(2));
    }
    return heard(reports.node());
  }

  private Behavior<DispatcherMessage> storeGathered() {
    gathered.forEach(reports -> store(reports, reports.reports()));
    gathered.clear();
    return this;
  }

  private void store(Reports reports, List<TaskReport> some) {
    Principal principal = Principal.node(reports.node());
    CompletionStage<List<TaskReport>> left = CompletableFuture.completedFuture(new ArrayList<>());
    for (List<TaskReport> run : ReportRuns.of(some)) {
      TaskReport first = run.getFirst();
      Meta meta = new Meta(clock.instant(), principal, Cause.event(first.causeIndex()));
      left =
          left.thenCombine(
              commands.task(first.id(), ReportRuns.command(reports.node(), run), meta),
              (list, commandResult) -> {
                if (commandResult instanceof CommandResult.Unavailable) {
                  list.addAll(run);
                }
                return list;
              });
    }
    getContext()
        .pipeToSelf(left, (list, failure) -> new Stored(reports, list == null ? some : list));
  }

  /** Acknowledges the reports once all are stored; retries the rest while the session is open. */
  private Behavior<DispatcherMessage> stored(Stored stored) {
    Reports reports = stored.reports();
    if (stored.left().isEmpty()) {
      reports.agent().tell(new ReportsStored(reports.batch()));
    } else if (agentSessions.isOpen(reports.node())) {
      Reports again = new Reports(reports.node(), reports.batch(), stored.left(), reports.agent());
      timers.startSingleTimer(again, again, RETRY);
    }
    return this;
  }

  private Behavior<DispatcherMessage> noted(Noted noted) {
    if (!(noted.outcome() instanceof CommandResult.Done)) {
      NodeMonitor.Asked asked = noted.asked();
      if (!(noted.outcome() instanceof CommandResult.Refused)) {
        nodes.notStored(asked);
      }
      LOG.warn("command {} for node {} failed: {}", asked.command(), asked.node(), noted.outcome());
    }
    return this;
  }
}
