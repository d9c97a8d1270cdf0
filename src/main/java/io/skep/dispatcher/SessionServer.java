package io.skep.dispatcher;

import io.skep.dispatcher.SessionEvent.Admitted;
import io.skep.dispatcher.SessionEvent.End;
import io.skep.dispatcher.SessionEvent.Reregister;
import io.skep.dispatcher.SessionEvent.Send;
import io.skep.dispatcher.SessionEvent.Suspend;
import io.skep.dispatcher.SessionEvent.Wire;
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
 * agents who the leader is. A node has one session: the newest from the host that {@link
 * SessionHolders} chooses.
 *
 * <p>In a large swarm it also tells each node the "pace" (the factor by which heartbeats slow down)
 * and its "cell" (its gossip group).
 */
public final class SessionServer extends AbstractBehavior<SessionServer.Message> {
  public sealed interface Message {}

  /** This node became the leader, with this dispatcher. */
  public record Lead(ActorRef<DispatcherMessage> dispatcher) implements Message {}

  public record Follow() implements Message {}

  /** The managers and the leader, as far as this node knows them. */
  public record Where(Frame.Managers managers) implements Message {}

  /** The nodes whose clocks are wrong, as found by the leader. */
  public record Clocks(Frame.Clocks clocks) implements Message {}

  /**
   * Sends a frame to the node's agent; the reply is whether this node leads and has its session.
   */
  public record Tell(NodeId node, Frame frame, ActorRef<Boolean> replyTo) implements Message {}

  /** Forwards a request to the node's agent. */
  record Ask(NodeId node, AgentMessage.Ask question) implements Message {}

  record Open(
      NodeId node, String address, FrameStream.Out out, ActorRef<ActorRef<AgentMessage>> replyTo)
      implements Message {}

  private record Judge(NodeId node, String address, ActorRef<SessionHolders.Outcome> replyTo)
      implements Message {}

  record Seen(NodeId node, Frame.Neighbours neighbours) implements Message {}

  /** The conditions (faults) of an unhealthy node, accepted even if it has not registered. */
  record Unwell(NodeId node, ActorRef<AgentMessage> session, List<NodeCondition> conditions)
      implements Message {}

  record Admit(NodeId node, ActorRef<AgentMessage> session) implements Message {}

  record Settled(ActorRef<AgentMessage> session) implements Message {}

  private record Ended(NodeId node, ActorRef<AgentMessage> session) implements Message {}

  private record Changed(SwarmView view, List<LoggedEvent> events) implements Message {}

  private static final Duration REGISTERING = Duration.ofSeconds(5);

  private final TimerScheduler<Message> timers;
  private final LiveView live;
  private final SessionSettings settings;
  private final GossipCells cells;
  private final ViewListener listener;
  private final RegistrationLimiter registrationLimiter;
  private final Map<NodeId, ActorRef<AgentMessage>> sessions = new HashMap<>();
  private final SessionHolders holders;
  private boolean hasCells;
  private @Nullable ActorRef<DispatcherMessage> dispatcher;
  private Frame.@Nullable Managers where;
  private Frame.Pace pace;
  private String policy;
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
    this.registrationLimiter = new RegistrationLimiter(settings.admitted());
    this.listener =
        ViewListener.of(
            EnumSet.of(EntityKind.NODE, EntityKind.SWARM),
            (view, events) -> context.getSelf().tell(new Changed(view, events)));
    this.pace = Frame.Pace.of(live.listen(listener).nodes().size());
    this.policy = PolicyMark.of(live);
    this.hasCells = live.current().nodes().size() > GossipCells.SIZE;
  }

  /** Creates the actor, which acts as a follower until it receives {@link Lead}. */
  public static Behavior<Message> create(
      NodeId self, LiveView live, SessionSettings settings, GossipCells cells) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SessionServer(context, timers, self, live, settings, cells)));
  }

  /**
   * Returns the manager's end of a session.
   *
   * @param peer the node that the client certificate identifies
   * @param address the IP address from which it connects
   */
  public static SessionActor<AgentMessage> end(
      ActorSystem<?> system, ActorRef<Message> gate, NodeId peer, String address) {
    return new SessionActor<AgentMessage>(
        out ->
            AskPattern.ask(
                gate,
                (ActorRef<ActorRef<AgentMessage>> replyTo) -> new Open(peer, address, out, replyTo),
                FrameStream.OPENING,
                system.scheduler()),
        Wire::new);
  }

  /** Asks the leader whether it would accept a session of the node from this IP address. */
  public static CompletionStage<SessionHolders.Outcome> judge(
      ActorSystem<?> system, ActorRef<Message> gate, NodeId node, String address) {
    return AskPattern.ask(
        gate,
        (ActorRef<SessionHolders.Outcome> replyTo) -> new Judge(node, address, replyTo),
        FrameStream.OPENING,
        system.scheduler());
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Open.class, this::open)
        .onMessage(Judge.class, this::judge)
        .onMessage(Seen.class, this::seen)
        .onMessage(Unwell.class, this::unwell)
        .onMessage(Ended.class, this::ended)
        .onMessage(Admit.class, this::admit)
        .onMessage(Settled.class, settled -> settled(settled.session()))
        .onMessage(Lead.class, this::lead)
        .onMessage(Follow.class, follow -> follow())
        .onMessage(Where.class, this::where)
        .onMessage(Clocks.class, this::clocks)
        .onMessage(Tell.class, this::tell)
        .onMessage(Ask.class, this::ask)
        .onMessage(Changed.class, this::changed)
        .onSignal(PostStop.class, signal -> stopped())
        .build();
  }

  private Behavior<Message> stopped() {
    live.unlisten(listener);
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
      tellPace(session);
    }
    tellPlace(node);
    if (!clocks.apart().isEmpty()) {
      session.tell(new Send(clocks));
    }
    tellRole(node);
    if (live.current().removedNodes().has(node)) {
      removed(node);
    } else if (isStranger(node)) {
      session.tell(new End("not a node of this swarm"));
    }
    return this;
  }

  private boolean accepts(NodeId id, String address) {
    ActorRef<DispatcherMessage> to = dispatcher;
    Node node = recorded(id).orElse(null);
    if (to == null || node == null) {
      return true;
    }
    SessionHolders.Outcome outcome =
        holders.judge(id, node, address, pace.times(settings.silence()), System.nanoTime());
    if (outcome == SessionHolders.Outcome.DUPLICATE) {
      to.tell(new Dispatcher.SecondHost(id, SessionHolders.condition(node, address)));
    }
    return outcome == SessionHolders.Outcome.ACCEPTED;
  }

  private Behavior<Message> judge(Judge asked) {
    Duration silence = pace.times(settings.silence());
    asked
        .replyTo()
        .tell(
            recorded(asked.node())
                .filter(_ -> dispatcher != null)
                .map(
                    node ->
                        holders.judge(
                            asked.node(), node, asked.address(), silence, System.nanoTime()))
                .orElse(SessionHolders.Outcome.REFUSED));
    return this;
  }

  private Optional<Node> recorded(NodeId id) {
    return live.current().node(id).map(Versioned::value);
  }

  /** Whether the swarm has no such node. Only the leader can tell; a follower's view may lag. */
  private boolean isStranger(NodeId node) {
    return dispatcher != null && live.current().node(node).isEmpty();
  }

  private void tellPace(ActorRef<AgentMessage> session) {
    session.tell(new Send(pace));
    if (!pace.equals(Frame.Pace.NORMAL)) {
      session.tell(new Send(new Frame.StandBy()));
    }
  }

  /** Tells a node where the managers are, and which gossip cell to join. */
  private void tellPlace(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    Frame.Managers all = where;
    if (session == null || all == null) {
      return;
    }
    int cell = GossipCells.of(live.current(), node);
    String seed = cell == 0 ? all.gossip() : null;
    session.tell(
        new Send(
            new Frame.Managers(
                all.term(), all.leader(), seed, all.managers(), all.ids(), all.defaults())));
    if (cell != 0 && dispatcher != null) {
      session.tell(new Send(cells.told(cell)));
    }
  }

  private Behavior<Message> seen(Seen seen) {
    if (dispatcher != null && GossipCells.fits(live.current(), seen.node(), seen.neighbours())) {
      cells.heard(seen.node(), seen.neighbours()).forEach(this::tellPlace);
    }
    return this;
  }

  private Behavior<Message> unwell(Unwell unwell) {
    if (dispatcher != null && unwell.session().equals(sessions.get(unwell.node()))) {
      dispatcher.tell(new DispatcherMessage.Unwell(unwell.node(), unwell.conditions()));
    }
    return this;
  }

  private void tellRole(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    String role = live.current().node(node).map(entry -> role(entry.value().spec())).orElse("");
    if (session != null && !role.isEmpty()) {
      session.tell(new Send(new Frame.Role(role, policy)));
    }
  }

  private static String role(NodeSpec spec) {
    String role = spec.role();
    return role == null ? "" : role;
  }

  private Behavior<Message> ended(Ended ended) {
    if (sessions.remove(ended.node(), ended.session())) {
      holders.closed(ended.node());
      cells.forget(ended.node()).forEach(this::tellPlace);
    }
    return settled(ended.session());
  }

  private Behavior<Message> admit(Admit admit) {
    if (dispatcher != null && admit.session().equals(sessions.get(admit.node()))) {
      registrationLimiter.ask(admit.session());
    }
    return admitSome();
  }

  private Behavior<Message> settled(ActorRef<AgentMessage> session) {
    timers.cancel(session);
    registrationLimiter.done(session);
    return admitSome();
  }

  private Behavior<Message> admitSome() {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null) {
      registrationLimiter.admit(
          session -> {
            // Frees the registration slot even if the session never registers.
            timers.startSingleTimer(session, new Settled(session), REGISTERING);
            session.tell(new Admitted(to));
          });
    }
    return this;
  }

  private Behavior<Message> lead(Lead lead) {
    dispatcher = lead.dispatcher();
    registrationLimiter.clear();
    sessions.forEach(
        (node, session) -> {
          if (recorded(node).filter(known -> holders.isHeldByCopy(node, known)).isPresent()) {
            session.tell(new End("another host is this node"));
          } else {
            session.tell(isStranger(node) ? new End("not a node of this swarm") : new Reregister());
          }
        });
    return this;
  }

  private Behavior<Message> follow() {
    dispatcher = null;
    cells.clear();
    clocks = new Frame.Clocks(List.of());
    registrationLimiter.clear();
    sessions.values().forEach(session -> session.tell(new Suspend()));
    return this;
  }

  private Behavior<Message> where(Where message) {
    if (!message.managers().equals(where)) {
      where = message.managers();
      sessions.keySet().forEach(this::tellPlace);
    }
    return this;
  }

  private Behavior<Message> clocks(Clocks message) {
    clocks = message.clocks();
    sessions.values().forEach(session -> session.tell(new Send(message.clocks())));
    return this;
  }

  private Behavior<Message> tell(Tell tell) {
    ActorRef<AgentMessage> session = dispatcher == null ? null : sessions.get(tell.node());
    if (session != null) {
      session.tell(new Send(tell.frame()));
    }
    tell.replyTo().tell(session != null);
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

  private Behavior<Message> changed(Changed changed) {
    Frame.Pace next = Frame.Pace.of(changed.view().nodes().size());
    if (!next.equals(pace)) {
      pace = next;
      sessions.values().forEach(this::tellPace);
    }
    if (hasCells != (changed.view().nodes().size() > GossipCells.SIZE)) {
      hasCells = !hasCells;
      cells.clear();
      sessions.keySet().forEach(this::tellPlace);
    }
    String mark = PolicyMark.of(live);
    if (!mark.equals(policy)) {
      policy = mark;
      sessions.keySet().forEach(this::tellRole);
    }
    for (LoggedEvent event : changed.events()) {
      switch (event.recorded().event()) {
        case NodeEvent.NodeRemoved removed -> removed(new NodeId(event.id()));
        case NodeEvent.NodeUpdated updated -> tellRole(new NodeId(event.id()));
        default -> {
          // Other events do not affect sessions.
        }
      }
    }
    return this;
  }

  private void removed(NodeId node) {
    ActorRef<AgentMessage> session = sessions.get(node);
    if (session != null) {
      session.tell(new Send(new Frame.Role(Frame.Role.REMOVED)));
      session.tell(new End("the node was removed from the swarm"));
    }
  }
}
