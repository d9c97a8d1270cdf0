package io.skep.agent.session;

import io.skep.agent.session.LinkEvent.End;
import io.skep.agent.session.LinkUpdate.AssignmentsReceived;
import io.skep.agent.session.LinkUpdate.ClocksReceived;
import io.skep.agent.session.LinkUpdate.Ended;
import io.skep.agent.session.LinkUpdate.Failed;
import io.skep.agent.session.LinkUpdate.FirstMessage;
import io.skep.agent.session.LinkUpdate.ManagersReceived;
import io.skep.agent.session.LinkUpdate.Open;
import io.skep.agent.session.LinkUpdate.RoleReceived;
import io.skep.agent.session.LinkUpdate.Timer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.DispatcherChanged;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.ManagerCalls;
import io.skep.protocol.TaskLogs;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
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
 * Keeps the agent connected to the leader's dispatcher, which assigns tasks: directly if this node
 * leads, otherwise over the leader's control port. Asks any known manager for the leader, and
 * reconnects when the leader changes. Without a leader it retries with randomized backoff, so that
 * agents do not all reconnect together.
 *
 * <p>In a large swarm, the manager sets a slower pace (a factor on heartbeat intervals and
 * timeouts), and requests idle standby sessions with the other managers, for a quick failover.
 */
public final class AgentLink extends AbstractBehavior<AgentLink.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(AgentLink.class);

  public sealed interface Message
      permits Lead, Follow, ManagersKnown, Discovered, Report, LinkUpdate {}

  /** This node leads, and this is its dispatcher. */
  public record Lead(ActorRef<DispatcherMessage> dispatcher) implements Message {}

  public record Follow() implements Message {} // this node does not lead

  /** The managers as stored on this node, or as known from Raft. */
  public record ManagersKnown(Frame.Managers managers) implements Message {}

  /** More manager addresses to try, because the known ones do not respond. */
  public record Discovered(List<String> addresses) implements Message {}

  /** Sends the leader this node's report on its gossip peers; dropped without a session. */
  public record Report(Frame.Neighbours neighbours) implements Message {}

  /** How long to wait before trusting a "doubtful" leader: one unreachable or with an old term. */
  private static final Duration DOUBTFUL_LEADER_DELAY = Duration.ofSeconds(1);

  /** How long to stay connected to a manager that neither leads nor knows the leader. */
  private static final Duration NO_LEADER_TIMEOUT = Duration.ofSeconds(4);

  private final ActorRef<AgentMessage> agent;
  private final ManagerCalls calls;
  private final TaskLogs logs;
  private final LinkListener listener;
  private final LinkSettings settings;
  private final JitteredBackoff backoff;
  private final TimerScheduler<Message> timers;
  private final KnownManagers knownManagers;
  private final StandbySessions standby = new StandbySessions();
  private Frame.Pace pace = Frame.Pace.NORMAL;
  private boolean wantsStandby;
  private boolean wasRegistered; // whether the leader has sent assignments
  private boolean isLeader;

  /** Whether the connected manager named itself as the leader in its latest message. */
  private boolean leaderConfirmed;

  private long attempt; // numbers the connection attempts
  private @Nullable String manager; // the address that is connected, or being tried
  private @Nullable ActorRef<DispatcherMessage> session;

  private AgentLink(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      ActorRef<AgentMessage> agent,
      String self,
      ManagerCalls calls,
      TaskLogs logs,
      LinkListener listener,
      LinkSettings settings,
      RandomGenerator random) {
    super(context);
    this.timers = timers;
    this.agent = agent;

    this.knownManagers = new KnownManagers(self);
    this.calls = calls;
    this.logs = logs;
    this.listener = listener;
    this.settings = settings;
    this.backoff =
        new JitteredBackoff(settings.initialRetryDelay(), settings.maxRetryDelay(), random);
  }

  /**
   * Creates the link, which is idle until it learns of managers or that this node leads. It never
   * connects to {@code self}, this node's control address (host:port, or empty).
   */
  public static Behavior<Message> create(
      ActorRef<AgentMessage> agent,
      String self,
      ManagerCalls calls,
      TaskLogs logs,
      LinkListener listener,
      LinkSettings settings,
      RandomGenerator random) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new AgentLink(
                        context, timers, agent, self, calls, logs, listener, settings, random)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Lead.class, this::onLead)
        .onMessage(Follow.class, follow -> handle(this::follow))
        .onMessage(
            ManagersKnown.class,
            it -> updateManagers(it.managers(), knownManagers.learn(it.managers())))
        .onMessage(Open.class, this::onOpen)
        .onMessage(FirstMessage.class, this::onFirstMessage)
        .onMessage(ManagersReceived.class, this::onManagers)
        .onMessage(RoleReceived.class, it -> onRole(it.role()))
        .onMessage(ClocksReceived.class, this::onClocks)
        .onMessage(AssignmentsReceived.class, it -> handle(() -> onAssignments(it.session())))
        .onMessage(LinkUpdate.PaceReceived.class, it -> handle(() -> setPace(it.pace())))
        .onMessage(
            LinkUpdate.TunnelRequested.class,
            it -> handle(() -> listener.onTunnelRequest(it.tunnel())))
        .onMessage(
            Discovered.class, it -> handle(() -> knownManagers.setDiscovered(it.addresses())))
        // a cell is a gossip group
        .onMessage(
            LinkUpdate.GossipGroupReceived.class,
            it -> handle(() -> listener.onGossipGroup(it.cell())))
        .onMessage(LinkUpdate.StandbyRequested.class, it -> handle(this::onStandbyRequested))
        .onMessage(LinkUpdate.StandbyManagersReceived.class, it -> onStandbyManagers(it.managers()))
        .onMessage(Report.class, this::onReport)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Timer.class, this::onTimer)
        .build();
  }

  private Behavior<Message> onLead(Lead lead) {
    isLeader = true;
    setPace(Frame.Pace.NORMAL);
    disconnect("this node leads");
    timers.cancel(Timer.RETRY);
    agent.tell(new DispatcherChanged(lead.dispatcher()));
    return this;
  }

  private void follow() {
    if (isLeader) {
      isLeader = false;
      scheduleReconnect();
    }
  }

  private Behavior<Message> updateManagers(Frame.Managers managers, boolean changed) {
    if (changed) {
      listener.onManagers(managers);
      scheduleStandby(false);
    }
    Optional<String> leader = knownManagers.leader();
    if (!isLeader && leader.isPresent() && !leader.get().equals(manager)) {
      // The manager that this node is connected to is not the leader.
      disconnect(leader.get() + " leads");
    }
    // Skip the retry delay for the first attempt, or if a standby session with the leader is open.
    // Otherwise the delay spreads out the agents that lost the same manager.
    if (!isLeader && manager == null && (attempt == 0 || leader.filter(standby::has).isPresent())) {
      timers.cancel(Timer.RETRY);
      return connectToNext();
    }
    if (!isLeader && manager == null && !timers.isTimerActive(Timer.RETRY)) {
      scheduleReconnect();
    }
    return this;
  }

  private Behavior<Message> onStandbyManagers(Frame.Managers managers) {
    return knownManagers.namesNewLeader(managers)
        ? updateManagers(managers, knownManagers.learn(managers))
        : this;
  }

  private void onStandbyRequested() {
    wantsStandby = true;
    scheduleStandby(false);
  }

  private void scheduleStandby(boolean isRetry) {
    if (wantsStandby && !timers.isTimerActive(Timer.STAND_BY)) {
      timers.startSingleTimer(Timer.STAND_BY, backoff.beforeStandby(pace, isRetry));
    }
  }

  /** Opens the standby sessions, but only after registration, which is more urgent. */
  private void openStandbySessions() {
    if (wasRegistered && manager != null) {
      standby.reconcile(knownManagers.managersExcept(manager), this::connect);
    } else {
      scheduleStandby(false);
    }
  }

  private Behavior<Message> onManagers(ManagersReceived message) {
    if (!message.session().equals(session)) {
      return this;
    }
    leaderConfirmed = manager != null && manager.equals(message.managers().leader());
    // The referrer is a manager that names another one as the leader.
    knownManagers.setReferrer(
        leaderConfirmed || message.managers().leader() == null ? null : manager);
    if (!leaderConfirmed && !timers.isTimerActive(Timer.NO_LEADER)) {
      timers.startSingleTimer(Timer.NO_LEADER, pace.scale(NO_LEADER_TIMEOUT));
    }
    if (knownManagers.checkDoubtful(message.managers())) {
      timers.startSingleTimer(Timer.DOUBTFUL_LEADER, DOUBTFUL_LEADER_DELAY);
    }
    return updateManagers(message.managers(), knownManagers.learnFromSession(message.managers()));
  }

  private Behavior<Message> onRole(Frame.Role frame) {
    listener.onRole(frame.role());
    listener.onCertificatePolicy(frame.policy());
    return this;
  }

  private Behavior<Message> onReport(Report report) {
    if (session != null) {
      session.tell(new LinkEvent.Send(report.neighbours()));
    }
    return this;
  }

  private Behavior<Message> onClocks(ClocksReceived message) {
    if (message.session().equals(session)) {
      listener.onSkewedClocks(message.clocks().apart()); // the nodes with skewed clocks
    }
    return this;
  }

  private void setPace(Frame.Pace next) {
    if (!next.equals(pace)) {
      pace = next;
      agent.tell(new AgentMessage.PaceChanged(next));
      listener.onPace(next);
    }
    if (next.equals(Frame.Pace.NORMAL)) {
      wantsStandby = false;
      timers.cancel(Timer.STAND_BY);
      standby.reconcile(List.of(), this::connect);
    }
  }

  private Behavior<Message> onTimer(Timer timer) {
    return switch (timer) {
      case RETRY -> connectToNext();
      case DOUBTFUL_LEADER -> handle(this::acceptDoubtfulLeader);
      case NO_LEADER -> handle(this::onNoLeaderTimeout);
      case STAND_BY -> handle(this::openStandbySessions);
    };
  }

  private void acceptDoubtfulLeader() {
    knownManagers.acceptDoubtful();
    Optional<String> leader = knownManagers.leader();
    if (!isLeader && leader.isPresent() && !leader.get().equals(manager)) {
      disconnect(leader.get() + " is said to lead");
      scheduleReconnect();
    }
  }

  /**
   * Disconnects from a manager that has not named a leader, even if it was the leader before,
   * because it may be cut off from the others or still be replaying its log.
   */
  private void onNoLeaderTimeout() {
    if (session != null && !(leaderConfirmed && knownManagers.isLeader(manager))) {
      knownManagers.markUnreachable(manager);
      disconnect("it knows no leader");
      scheduleReconnect();
    }
  }

  private void disconnect(String reason) {
    ActorRef<DispatcherMessage> before = session;
    session = null;
    manager = null;
    leaderConfirmed = false;
    timers.cancel(Timer.NO_LEADER);
    attempt++;
    if (before != null) {
      before.tell(new End(reason));
    }
  }

  private void scheduleReconnect() {
    timers.startSingleTimer(
        Timer.RETRY,
        wasRegistered
            ? backoff.afterLeaderLoss(pace)
            : backoff.next(knownManagers.leader().isPresent() ? Frame.Pace.NORMAL : pace));
    wasRegistered = false;
  }

  private Behavior<Message> connectToNext() {
    Optional<String> next = knownManagers.next();
    if (isLeader || manager != null || next.isEmpty()) {
      return this;
    }
    attempt++;
    manager = next.get();
    session = standby.take(next.get()).orElse(null);
    if (session == null) {
      connect(next.get(), attempt);
    } else {
      wasRegistered = false;
      session.tell(new LinkEvent.Activate());
    }
    return this;
  }

  private void connect(String to, long number) {
    ActorRef<Message> self = getContext().getSelf();
    calls
        .openSession(
            to,
            pace.scale(settings.silenceTimeout()),
            RemoteDispatcher.sessionEndpoint(getContext().getSystem(), self, number))
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                self.tell(new Failed(number, String.valueOf(error.getMessage())));
              }
            });
  }

  private Behavior<Message> onOpen(Open open) {
    boolean isMainSession = open.attempt() == attempt;
    String to = isMainSession ? manager : standby.finishAttempt(open.attempt()).orElse(null);
    if (to == null) {
      open.out().end();
      return this;
    }
    ActorRef<DispatcherMessage> opened =
        getContext()
            .spawnAnonymous(
                RemoteDispatcher.create(
                    to,
                    open.out(),
                    agent,
                    getContext().getSelf(),
                    settings,
                    new LogStreams(logs, calls, getContext().getSystem()),
                    pace,
                    !isMainSession));
    getContext().watchWith(opened, new Ended(opened));
    if (isMainSession) {
      session = opened;
    } else {
      standby.add(to, opened);
    }
    open.replyTo().tell(opened);
    return this;
  }

  private Behavior<Message> onFirstMessage(FirstMessage message) {
    if (message.session().equals(session)) {
      timers.startSingleTimer(Timer.NO_LEADER, pace.scale(NO_LEADER_TIMEOUT));
      agent.tell(new DispatcherChanged(message.session()));
    }
    return this;
  }

  private void onAssignments(ActorRef<DispatcherMessage> sender) {
    if (sender.equals(session)) {
      timers.cancel(Timer.NO_LEADER);
      if (!wasRegistered) {
        scheduleStandby(true);
      }
      backoff.reset();
      wasRegistered = true;
      knownManagers.discardDoubtful();
    }
  }

  private Behavior<Message> handle(Runnable action) {
    action.run();
    return this;
  }

  private Behavior<Message> onFailed(Failed failed) {
    if (failed.attempt() == attempt && manager != null) {
      LOG.debug("cannot reach manager {}: {}", manager, failed.reason());
      knownManagers.markSessionLost();
      listener.onUnreachable(failed.reason());
      onConnectionLost();
    } else if (standby.finishAttempt(failed.attempt()).isPresent()) {
      scheduleStandby(true);
    }
    return this;
  }

  private Behavior<Message> onEnded(Ended ended) {
    if (ended.session().equals(session)) {
      session = null;
      knownManagers.markSessionLost();
      listener.onDisconnected();
      onConnectionLost();
    } else if (standby.remove(ended.session())) {
      scheduleStandby(true);
    }
    return this;
  }

  private void onConnectionLost() {
    knownManagers.markUnreachable(manager);
    disconnect("not reached");
    scheduleReconnect();
    backoff.recordFailure();
  }
}
