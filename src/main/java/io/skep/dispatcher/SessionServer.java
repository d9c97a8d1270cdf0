package io.skep.dispatcher;

import io.skep.dispatcher.SessionEvent.Admitted;
import io.skep.dispatcher.SessionEvent.ConnectionEvent;
import io.skep.dispatcher.SessionEvent.End;
import io.skep.dispatcher.SessionEvent.LeadershipLost;
import io.skep.dispatcher.SessionEvent.NewDispatcher;
import io.skep.dispatcher.SessionEvent.Send;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeSpec;
import io.skep.protocol.AgentAnswer.Unable;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import io.skep.protocol.SessionActor;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the sessions of agents on other hosts; every manager has one. On the leader it lets
 * agents register with the dispatcher, a limited number at a time. On other managers it only tells
 * agents who the leader is. A node has one session: if a cloned machine uses the same certificate,
 * {@link SessionHolders} chooses between the hosts.
 *
 * <p>In a large swarm it also tells each node the "pace" (the factor by which heartbeats slow down)
 * and its "cell" (its gossip group), which the node joins through a member, the "seed".
 */
public final class SessionServer extends AbstractBehavior<SessionServer.Message> {
  public sealed interface Message {}

  /** The dispatcher is the actor that sends tasks to agents. */
  public record BecomeLeader(ActorRef<DispatcherMessage> dispatcher) implements Message {}

  public record BecomeFollower() implements Message {}

  /** The managers and the leader, as far as this node knows them. */
  public record ManagersChanged(Frame.Managers managers) implements Message {}

  /** The nodes whose clocks are wrong, as found by the leader. */
  public record Clocks(Frame.Clocks clocks) implements Message {}

  /** Sends a frame to the node's agent; replies whether this node leads and has its session. */
  public record SendFrame(NodeId node, Frame frame, ActorRef<Boolean> replyTo) implements Message {}

  record Ask(NodeId node, AgentMessage.Ask question) implements Message {}

  record Open(
      NodeId node, String address, FrameStream.Sender out, ActorRef<ActorRef<AgentMessage>> replyTo)
      implements Message {}

  private record CheckSession(NodeId node, String address, ActorRef<SessionHolders.Outcome> replyTo)
      implements Message {}

  record GossipReport(NodeId node, Frame.Neighbours neighbours) implements Message {}

  /** The conditions (faults) of an unhealthy node, accepted even if it has not registered. */
  record NodeUnhealthy(NodeId node, ActorRef<AgentMessage> session, List<NodeCondition> conditions)
      implements Message {}

  record RequestAdmission(NodeId node, ActorRef<AgentMessage> session) implements Message {}

  record RegistrationDone(ActorRef<AgentMessage> session) implements Message {}

  private record Ended(NodeId node, ActorRef<AgentMessage> session) implements Message {}

  private record ViewChanged(SwarmView view, List<LoggedEvent> events) implements Message {}

  private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(5);

  private final TimerScheduler<Message> timers;
  private final LiveView live; // this manager's copy of the swarm's state
  private final SessionSettings settings;
  private final GossipCells cells;
  private final ViewListener listener;
  private final RegistrationLimiter registrationLimiter;
  private final Map<NodeId, ActorRef<AgentMessage>> sessions = new HashMap<>();
  private final SessionHolders holders;
  private boolean hasCells;
  private @Nullable ActorRef<DispatcherMessage> dispatcher; // null unless this node is the leader
  private Frame.@Nullable Managers managers;
  private Frame.Pace pace;
  private String policyFingerprint; // changes with the certificate policy
  private Frame.Clocks clocks = new Frame.Clocks(List.of());

  private SessionServer(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      NodeId self,
      LiveView live,
      SessionSettings settings,
      GossipCells cells) {
    super(context);
    this.holders = new SessionHolders(self);
    this.cells = cells;
    this.timers = timers;
    this.live = live;
    this.settings = settings;
    this.registrationLimiter = new RegistrationLimiter(settings.maxRegistering());
    this.listener =
        ViewListener.of(
            EnumSet.of(EntityKind.NODE, EntityKind.SWARM),
            (view, events) -> context.getSelf().tell(new ViewChanged(view, events)));
    this.pace = Frame.Pace.forNodeCount(live.addListener(listener).nodes().size());
    this.policyFingerprint = PolicyFingerprint.of(live);
    this.hasCells = live.current().nodes().size() > GossipCells.MAX_CELL_WORKERS;
  }

  /** Creates the actor, which acts as a follower until it receives {@link BecomeLeader}. */
  public static Behavior<Message> create(
      NodeId self, LiveView live, SessionSettings settings, GossipCells cells) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SessionServer(context, timers, self, live, settings, cells)));
  }

  /**
   * Returns the manager's end of a session. {@code peer} is the node that the client certificate
   * identifies, and {@code address} the IP address from which it connects.
   */
  public static SessionActor<AgentMessage> sessionActor(
      ActorSystem<?> system, ActorRef<Message> server, NodeId peer, String address) {
    return new SessionActor<AgentMessage>(
        out ->
            AskPattern.ask(
                server,
                (ActorRef<ActorRef<AgentMessage>> replyTo) -> new Open(peer, address, out, replyTo),
                FrameStream.OPEN_TIMEOUT,
                system.scheduler()),
        ConnectionEvent::new);
  }

  /** Asks the leader whether it would accept a session of the node from this IP address. */
  public static CompletionStage<SessionHolders.Outcome> checkSession(
      ActorSystem<?> system, ActorRef<Message> server, NodeId node, String address) {
    return AskPattern.ask(
        server,
        (ActorRef<SessionHolders.Outcome> replyTo) -> new CheckSession(node, address, replyTo),
        FrameStream.OPEN_TIMEOUT,
        system.scheduler());
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Open.class, this::open)
        .onMessage(CheckSession.class, this::checkSession)
        .onMessage(GossipReport.class, this::onGossipReport)
        .onMessage(NodeUnhealthy.class, this::onNodeUnhealthy)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(RequestAdmission.class, this::admit)
        .onMessage(RegistrationDone.class, done -> onRegistrationDone(done.session()))
        .onMessage(BecomeLeader.class, this::lead)
        .onMessage(BecomeFollower.class, follow -> follow())
        .onMessage(ManagersChanged.class, this::onManagersChanged)
        .onMessage(Clocks.class, this::onClocks)
        .onMessage(SendFrame.class, this::onSendFrame)
        .onMessage(Ask.class, this::ask)
        .onMessage(ViewChanged.class, this::onViewChanged)
        .onSignal(PostStop.class, signal -> stopped())
        .build();
  }

  private Behavior<Message> stopped() {
    live.removeListener(listener);
    return this;
  }

  private Behavior<Message> open(Open open) {
    NodeId node = open.node();
    ActorRef<AgentMessage> session =
        getContext()
            .spawnAnonymous(RemoteAgent.create(node, open.out(), getContext().getSelf(), settings));
    if (!accepts(node, open.address())) {
      open.replyTo().tell(session);
      session.tell(new End("refused for " + open.address() + ", as another host is this node"));
      return this;
    }
    holders.opened(node, open.address());
    getContext().watchWith(session, new Ended(node, session));
    ActorRef<AgentMessage> older = sessions.put(node, session);
    if (older != null) {
      older.tell(new End("replaced by a newer session"));
    }
    open.replyTo().tell(session);
    if (!pace.equals(Frame.Pace.NORMAL)) {
      sendPace(session);
    }
    sendManagersAndCell(node);
    if (!clocks.apart().isEmpty()) { // some clocks are skewed
      session.tell(new Send(clocks));
    }
    sendRole(node);
    if (live.current().removedNodes().has(node)) {
      closeRemoved(node);
    } else if (isUnknownNode(node)) {
      session.tell(new End("not a node of this swarm"));
    }
    return this;
  }

  private boolean accepts(NodeId id, String address) {
    ActorRef<DispatcherMessage> currentDispatcher = dispatcher;
    Node node = findNode(id).orElse(null);
    if (currentDispatcher == null || node == null) {
      return true;
    }
    SessionHolders.Outcome outcome =
        holders.decide(id, node, address, pace.scale(settings.silenceTimeout()), System.nanoTime());
    if (outcome == SessionHolders.Outcome.DUPLICATE) {
      currentDispatcher.tell(
          new Dispatcher.SecondHost(id, SessionHolders.duplicateCondition(node, address)));
    }
    return outcome == SessionHolders.Outcome.ACCEPTED;
  }

  private Behavior<Message> checkSession(CheckSession request) {
    Duration silence = pace.scale(settings.silenceTimeout());
    request
        .replyTo()
        .tell(
            findNode(request.node())
                .filter(_ -> dispatcher != null)
                .map(
                    node ->
                        holders.decide(
                            request.node(), node, request.address(), silence, System.nanoTime()))
                .orElse(SessionHolders.Outcome.REFUSED));
    return this;
  }

  private Optional<Node> findNode(NodeId id) {
    return live.current().node(id).map(Versioned::value);
  }

  /** Whether the swarm has no such node. Only the leader can tell; a follower's view may lag. */
  private boolean isUnknownNode(NodeId node) {
    return dispatcher != null && live.current().node(node).isEmpty();
  }

  private void sendPace(ActorRef<AgentMessage> session) {
    session.tell(new Send(pace));
    if (!pace.equals(Frame.Pace.NORMAL)) {
      session.tell(new Send(new Frame.StandBy())); // keep spare sessions with the other managers
    }
  }

  /** Tells a node where the managers are, and which gossip cell to join. */
  private void sendManagersAndCell(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    Frame.Managers all = managers;
    if (session == null || all == null) {
      return;
    }
    int cell = GossipCells.cellOf(live.current(), node); // cell 0 has the managers
    String seed = cell == 0 ? all.gossip() : null;
    session.tell(
        new Send(
            new Frame.Managers(
                all.term(), all.leader(), seed, all.managers(), all.ids(), all.defaults())));
    if (cell != 0 && dispatcher != null) {
      session.tell(new Send(cells.seedMessage(cell)));
    }
  }

  private Behavior<Message> onGossipReport(GossipReport report) {
    if (dispatcher != null
        && GossipCells.isValidReport(live.current(), report.node(), report.neighbours())) {
      cells.recordReport(report.node(), report.neighbours()).forEach(this::sendManagersAndCell);
    }
    return this;
  }

  private Behavior<Message> onNodeUnhealthy(NodeUnhealthy report) {
    if (dispatcher != null && report.session().equals(sessions.get(report.node()))) {
      dispatcher.tell(new DispatcherMessage.Unhealthy(report.node(), report.conditions()));
    }
    return this;
  }

  private void sendRole(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    String role = live.current().node(node).map(entry -> role(entry.value().spec())).orElse("");
    if (session != null && !role.isEmpty()) {
      session.tell(new Send(new Frame.Role(role, policyFingerprint)));
    }
  }

  private static String role(NodeSpec spec) {
    String role = spec.role();
    return role == null ? "" : role;
  }

  private Behavior<Message> onEnded(Ended ended) {
    if (sessions.remove(ended.node(), ended.session())) {
      holders.closed(ended.node());
      cells.forget(ended.node()).forEach(this::sendManagersAndCell);
    }
    return onRegistrationDone(ended.session());
  }

  private Behavior<Message> admit(RequestAdmission admit) {
    if (dispatcher != null && admit.session().equals(sessions.get(admit.node()))) {
      registrationLimiter.enqueue(admit.session());
    }
    return admitWaiting();
  }

  private Behavior<Message> onRegistrationDone(ActorRef<AgentMessage> session) {
    timers.cancel(session);
    registrationLimiter.remove(session);
    return admitWaiting();
  }

  private Behavior<Message> admitWaiting() {
    ActorRef<DispatcherMessage> currentDispatcher = dispatcher;
    if (currentDispatcher != null) {
      registrationLimiter.admitWaiting(
          session -> {
            // Frees the registration slot even if the session never registers.
            timers.startSingleTimer(session, new RegistrationDone(session), REGISTRATION_TIMEOUT);
            session.tell(new Admitted(currentDispatcher));
          });
    }
    return this;
  }

  private Behavior<Message> lead(BecomeLeader lead) {
    dispatcher = lead.dispatcher();
    registrationLimiter.clear();
    sessions.forEach(
        (node, session) -> {
          if (findNode(node).filter(known -> holders.isHeldByClone(node, known)).isPresent()) {
            session.tell(new End("another host is this node"));
          } else {
            session.tell(
                isUnknownNode(node) ? new End("not a node of this swarm") : new NewDispatcher());
          }
        });
    return this;
  }

  private Behavior<Message> follow() {
    dispatcher = null;
    cells.clear();
    clocks = new Frame.Clocks(List.of());
    registrationLimiter.clear();
    sessions.values().forEach(session -> session.tell(new LeadershipLost()));
    return this;
  }

  private Behavior<Message> onManagersChanged(ManagersChanged message) {
    if (!message.managers().equals(managers)) {
      managers = message.managers();
      sessions.keySet().forEach(this::sendManagersAndCell);
    }
    return this;
  }

  private Behavior<Message> onClocks(Clocks message) {
    clocks = message.clocks();
    sessions.values().forEach(session -> session.tell(new Send(message.clocks())));
    return this;
  }

  private Behavior<Message> onSendFrame(SendFrame message) {
    ActorRef<AgentMessage> session = dispatcher == null ? null : sessions.get(message.node());
    if (session != null) {
      session.tell(new Send(message.frame()));
    }
    message.replyTo().tell(session != null);
    return this;
  }

  private Behavior<Message> ask(Ask ask) {
    ActorRef<AgentMessage> session = dispatcher == null ? null : sessions.get(ask.node());
    AgentMessage.Ask question = ask.question();
    if (session == null) {
      question.replyTo().tell(new DispatcherMessage.Answer(question.id(), Unable.NOT_CONNECTED));
    } else {
      session.tell(question);
    }
    return this;
  }

  private Behavior<Message> onViewChanged(ViewChanged changed) {
    Frame.Pace next = Frame.Pace.forNodeCount(changed.view().nodes().size());
    if (!next.equals(pace)) {
      pace = next;
      sessions.values().forEach(this::sendPace);
    }
    if (hasCells != (changed.view().nodes().size() > GossipCells.MAX_CELL_WORKERS)) {
      hasCells = !hasCells;
      cells.clear();
      sessions.keySet().forEach(this::sendManagersAndCell);
    }
    String fingerprint = PolicyFingerprint.of(live);
    if (!fingerprint.equals(policyFingerprint)) {
      policyFingerprint = fingerprint;
      sessions.keySet().forEach(this::sendRole);
    }
    for (LoggedEvent event : changed.events()) {
      switch (event.recorded().event()) {
        case NodeEvent.NodeRemoved removed -> closeRemoved(new NodeId(event.id()));
        case NodeEvent.NodeUpdated updated -> sendRole(new NodeId(event.id()));
        default -> {
          // Other events do not affect sessions.
        }
      }
    }
    return this;
  }

  private void closeRemoved(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    if (session != null) {
      session.tell(new Send(new Frame.Role(Frame.Role.REMOVED)));
      session.tell(new End("the node was removed from the swarm"));
    }
  }
}
