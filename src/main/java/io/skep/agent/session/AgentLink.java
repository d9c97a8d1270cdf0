package io.skep.agent.session;

import io.skep.agent.session.LinkEvent.End;
import io.skep.agent.session.LinkUpdate.AssignmentsReceived;
import io.skep.agent.session.LinkUpdate.ClocksReceived;
import io.skep.agent.session.LinkUpdate.Ended;
import io.skep.agent.session.LinkUpdate.Failed;
import io.skep.agent.session.LinkUpdate.Live;
import io.skep.agent.session.LinkUpdate.ManagersReceived;
import io.skep.agent.session.LinkUpdate.Open;
import io.skep.agent.session.LinkUpdate.RoleReceived;
import io.skep.agent.session.LinkUpdate.Timer;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Dispatched;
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
 * Keeps the agent connected to the leader's dispatcher: directly if this node leads, otherwise over
 * the leader's control port. Asks any known manager for the leader, and reconnects when the leader
 * changes. Without a leader it retries with randomized backoff, so that agents do not all reconnect
 * together.
 *
 * <p>In a large swarm, the manager sets a slower pace (a factor on heartbeat intervals and
 * timeouts), and requests idle standby sessions with the other managers, for a quick failover.
 */
public final class AgentLink extends AbstractBehavior<AgentLink.Message> {
  private static final Logger LOG = LoggerFactory.getLogger(AgentLink.class);

  public sealed interface Message permits Lead, Follow, Know, Discovered, Report, LinkUpdate {}

  /** This node leads, and this is its dispatcher. */
  public record Lead(ActorRef<DispatcherMessage> dispatcher) implements Message {}

  public record Follow() implements Message {}

  /** The managers as stored on this node, or as known from Raft. */
  public record Know(Frame.Managers managers) implements Message {}

  /** More manager addresses to try, because the known ones do not respond. */
  public record Discovered(List<String> addresses) implements Message {}

  /** Sends the leader this node's view of its gossip peers; dropped without a session. */
  public record Report(Frame.Neighbours neighbours) implements Message {}

  /** How long to wait for better information when a manager names a doubtful leader. */
  private static final Duration DOUBT = Duration.ofSeconds(1);

  /** How long to stay connected to a manager that neither leads nor knows the leader. */
  private static final Duration LOBBY = Duration.ofSeconds(4);

  private final ActorRef<AgentMessage> agent;
  private final ManagerCalls calls;
  private final TaskLogs logs;
  private final LinkListener listener;
  private final LinkSettings settings;
  private final Jitter pauses;
  private final TimerScheduler<Message> timers;
  private final KnownManagers known;

  private final StandbySessions standby = new StandbySessions();
  private Frame.Pace pace = Frame.Pace.NORMAL;
  private boolean standsBy;
  private boolean wasRegistered;
  private boolean leads;

  /** Whether the connected manager named itself as the leader in its latest message. */
  private boolean confirmed;

  private long attempt;
  private @Nullable String manager;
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

    this.known = new KnownManagers(self);
    this.calls = calls;
    this.logs = logs;
    this.listener = listener;
    this.settings = settings;
    this.pauses = new Jitter(settings.retryFirst(), settings.retryMost(), random);
  }

  /**
   * Creates the link, which is idle until it learns the managers' addresses or that this node
   * leads.
   *
   * @param self this node's own control address, host:port, which it never connects to; empty if it
   *     has none
   * @param logs reads the logs of this node's tasks
   * @param random the source of jitter for retries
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
        .onMessage(Follow.class, follow -> did(this::follow))
        .onMessage(Know.class, it -> learn(it.managers(), known.learn(it.managers())))
        .onMessage(Open.class, this::onOpen)
        .onMessage(Live.class, this::onLive)
        .onMessage(ManagersReceived.class, this::onManagers)
        .onMessage(RoleReceived.class, it -> onRole(it.role()))
        .onMessage(ClocksReceived.class, this::onClocks)
        .onMessage(AssignmentsReceived.class, it -> did(() -> ordered(it.session())))
        .onMessage(LinkUpdate.PaceReceived.class, it -> did(() -> pace(it.pace())))
        .onMessage(LinkUpdate.TunnelWanted.class, it -> did(() -> listener.tunnel(it.tunnel())))
        .onMessage(Discovered.class, it -> did(() -> known.discover(it.addresses())))
        .onMessage(LinkUpdate.CellReceived.class, it -> did(() -> listener.cell(it.cell())))
        .onMessage(LinkUpdate.StandByWanted.class, it -> did(this::standByWanted))
        .onMessage(LinkUpdate.Overheard.class, it -> onOverheard(it.managers()))
        .onMessage(Report.class, this::onReport)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Timer.class, this::onTimer)
        .build();
  }

  private Behavior<Message> onLead(Lead lead) {
    leads = true;
    pace(Frame.Pace.NORMAL);
    drop("this node leads");
    timers.cancel(Timer.RETRY);
    agent.tell(new Dispatched(lead.dispatcher()));
    return this;
  }

  private void follow() {
    if (leads) {
      leads = false;
      callSoon();
    }
  }

  private Behavior<Message> learn(Frame.Managers managers, boolean news) {
    if (news) {
      listener.managers(managers);
      standBySoon(false);
    }
    Optional<String> leader = known.leader();
    if (!leads && leader.isPresent() && !leader.get().equals(manager)) {
      // The manager that this node is connected to is not the leader.
      drop(leader.get() + " leads");
    }
    // Skip the retry delay for the first attempt, or if a standby session with the leader is open.
    // Otherwise the delay spreads out the agents that lost the same manager.
    if (!leads && manager == null && (attempt == 0 || leader.filter(standby::has).isPresent())) {
      timers.cancel(Timer.RETRY);
      return call();
    }
    if (!leads && manager == null && !timers.isTimerActive(Timer.RETRY)) {
      callSoon();
    }
    return this;
  }

  private Behavior<Message> onOverheard(Frame.Managers said) {
    return known.isSuccession(said) ? learn(said, known.learn(said)) : this;
  }

  private void standByWanted() {
    standsBy = true;
    standBySoon(false);
  }

  private void standBySoon(boolean again) {
    if (standsBy && !timers.isTimerActive(Timer.STAND_BY)) {
      timers.startSingleTimer(Timer.STAND_BY, pauses.beforeStandingBy(pace, again));
    }
  }

  /** Opens the standby sessions, but only after registration, which is more urgent. */
  private void standBy() {
    if (wasRegistered && manager != null) {
      standby.keepWith(known.besides(manager), this::connect);
    } else {
      standBySoon(false);
    }
  }

  private Behavior<Message> onManagers(ManagersReceived said) {
    if (!said.session().equals(session)) {
      return this;
    }
    confirmed = manager != null && manager.equals(said.managers().leader());
    known.referredBy(confirmed || said.managers().leader() == null ? null : manager);
    if (!confirmed && !timers.isTimerActive(Timer.LOBBY)) {
      timers.startSingleTimer(Timer.LOBBY, pace.times(LOBBY));
    }
    if (known.doubts(said.managers())) {
      timers.startSingleTimer(Timer.DOUBT, DOUBT);
    }
    return learn(said.managers(), known.hear(said.managers()));
  }

  private Behavior<Message> onRole(Frame.Role said) {
    listener.role(said.role());
    listener.policy(said.policy());
    return this;
  }

  private Behavior<Message> onReport(Report report) {
    if (session != null) {
      session.tell(new LinkEvent.Send(report.neighbours()));
    }
    return this;
  }

  private Behavior<Message> onClocks(ClocksReceived said) {
    if (said.session().equals(session)) {
      listener.clocks(said.clocks().apart());
    }
    return this;
  }

  private void pace(Frame.Pace next) {
    if (!next.equals(pace)) {
      pace = next;
      agent.tell(new AgentMessage.Paced(next));
      listener.pace(next);
    }
    if (next.equals(Frame.Pace.NORMAL)) {
      standsBy = false;
      timers.cancel(Timer.STAND_BY);
      standby.keepWith(List.of(), this::connect);
    }
  }

  private Behavior<Message> onTimer(Timer timer) {
    return switch (timer) {
      case RETRY -> call();
      case DOUBT -> did(this::believe);
      case LOBBY -> did(this::giveUpWaiting);
      case STAND_BY -> did(this::standBy);
    };
  }

  private void believe() {
    known.forgive();
    Optional<String> leader = known.leader();
    if (!leads && leader.isPresent() && !leader.get().equals(manager)) {
      drop(leader.get() + " is said to lead");
      callSoon();
    }
  }

  /**
   * Disconnects from a manager that has not named a leader, even if it was the leader before,
   * because it may be cut off from the others or still be replaying its log.
   */
  private void giveUpWaiting() {
    if (session != null && !(confirmed && known.leads(manager))) {
      known.fail(manager);
      drop("it knows no leader");
      callSoon();
    }
  }

  private void drop(String why) {
    ActorRef<DispatcherMessage> before = session;
    session = null;
    manager = null;
    confirmed = false;
    timers.cancel(Timer.LOBBY);
    attempt++;
    if (before != null) {
      before.tell(new End(why));
    }
  }

  private void callSoon() {
    timers.startSingleTimer(
        Timer.RETRY,
        wasRegistered
            ? pauses.afterSession(pace)
            : pauses.next(known.leader().isPresent() ? Frame.Pace.NORMAL : pace));
    wasRegistered = false;
  }

  private Behavior<Message> call() {
    Optional<String> next = known.next();
    if (leads || manager != null || next.isEmpty()) {
      return this;
    }
    attempt++;
    manager = next.get();
    session = standby.take(next.get()).orElse(null);
    if (session == null) {
      connect(next.get(), attempt);
    } else {
      wasRegistered = false;
      session.tell(new LinkEvent.Adopt());
    }
    return this;
  }

  private void connect(String to, long number) {
    ActorRef<Message> self = getContext().getSelf();
    calls
        .session(
            to,
            pace.times(settings.silence()),
            RemoteDispatcher.frames(getContext().getSystem(), self, number))
        .whenComplete(
            (done, why) -> {
              if (why != null) {
                self.tell(new Failed(number, String.valueOf(why.getMessage())));
              }
            });
  }

  private Behavior<Message> onOpen(Open open) {
    boolean own = open.attempt() == attempt;
    String to = own ? manager : standby.settle(open.attempt()).orElse(null);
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
                    !own));
    getContext().watchWith(opened, new Ended(opened));
    if (own) {
      session = opened;
    } else {
      standby.opened(to, opened);
    }
    open.replyTo().tell(opened);
    return this;
  }

  private Behavior<Message> onLive(Live live) {
    if (live.session().equals(session)) {
      timers.startSingleTimer(Timer.LOBBY, pace.times(LOBBY));
      agent.tell(new Dispatched(live.session()));
    }
    return this;
  }

  private void ordered(ActorRef<DispatcherMessage> by) {
    if (by.equals(session)) {
      timers.cancel(Timer.LOBBY);
      if (!wasRegistered) {
        standBySoon(true);
      }
      pauses.reset();
      wasRegistered = true;
      known.trust();
    }
  }

  private Behavior<Message> did(Runnable what) {
    what.run();
    return this;
  }

  private Behavior<Message> onFailed(Failed failed) {
    if (failed.attempt() == attempt && manager != null) {
      LOG.debug("cannot reach manager {}: {}", manager, failed.why());
      known.lose();
      listener.notReached(failed.why());
      lost();
    } else if (standby.settle(failed.attempt()).isPresent()) {
      standBySoon(true);
    }
    return this;
  }

  private Behavior<Message> onEnded(Ended ended) {
    if (ended.session().equals(session)) {
      session = null;
      known.lose();
      listener.disconnected();
      lost();
    } else if (standby.ended(ended.session())) {
      standBySoon(true);
    }
    return this;
  }

  private void lost() {
    known.fail(manager);
    drop("not reached");
    callSoon();
    pauses.failed();
  }
}
