package io.skep.dispatcher;

import io.skep.dispatcher.SessionEvent.Admitted;
import io.skep.dispatcher.SessionEvent.ConnectionEvent;
import io.skep.dispatcher.SessionEvent.End;
import io.skep.dispatcher.SessionEvent.LeadershipLost;
import io.skep.dispatcher.SessionEvent.NewDispatcher;
import io.skep.dispatcher.SessionEvent.Send;
import io.skep.dispatcher.SessionEvent.Tick;
import io.skep.model.NodeId;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.Assignments;
import io.skep.protocol.AgentMessage.RegisterAgain;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameCodec;
import io.skep.protocol.FrameStream;
import io.skep.protocol.FrameStream.Event.Closed;
import io.skep.protocol.FrameStream.Event.Opened;
import io.skep.protocol.FrameStream.Event.Received;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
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
 * The manager's actor for one session with an agent on another host. It translates between wire
 * frames and actor messages, so that the dispatcher (the leader's actor that assigns tasks) can
 * treat it as the agent. The node's ID comes from its certificate, not from what the agent sends.
 */
final class RemoteAgent extends AbstractBehavior<AgentMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteAgent.class);

  /** How many requests may await an answer; beyond that, the oldest is dropped. */
  private static final int MAX_PENDING_REQUESTS = 100;

  private final NodeId node;
  private final FrameStream.Sender out;
  private final ActorRef<SessionServer.Message> sessionServer;
  private final TimerScheduler<AgentMessage> timers;
  private final SessionSettings settings;
  private Frame.@Nullable Register pendingRegistration;

  /** The factor by which a large swarm slows heartbeats and lengthens their timeouts. */
  private Frame.Pace pace = Frame.Pace.NORMAL;

  /** The time between two heartbeats that the agent expects. */
  private Duration interval;

  private long lastSentNanos;
  private @Nullable ActorRef<DispatcherMessage> dispatcher;
  private final TreeMap<Long, ActorRef<? super DispatcherMessage.Answer>> pendingRequests =
      new TreeMap<>();

  private RemoteAgent(
      ActorContext<AgentMessage> context,
      TimerScheduler<AgentMessage> timers,
      NodeId node,
      FrameStream.Sender out,
      ActorRef<SessionServer.Message> sessionServer,
      SessionSettings settings) {
    super(context);
    this.node = node;
    this.out = out;
    this.sessionServer = sessionServer;
    this.timers = timers;
    this.settings = settings;
    this.interval = settings.heartbeat();
    resetHeartbeatTimer();
    resetSilenceTimer();
  }

  static Behavior<AgentMessage> create(
      NodeId node,
      FrameStream.Sender out,
      ActorRef<SessionServer.Message> sessionServer,
      SessionSettings settings) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new RemoteAgent(context, timers, node, out, sessionServer, settings)));
  }

  @Override
  public Receive<AgentMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(ConnectionEvent.class, wire -> onConnectionEvent(wire.event()))
        .onMessage(Assignments.class, this::onAssignments)
        .onMessage(AgentMessage.Networks.class, it -> sendAll(FrameCodec.split(it.update())))
        .onMessage(AgentMessage.Ask.class, this::onAsk)
        .onMessage(ReportsStored.class, stored -> send(new Frame.Stored(stored.batch())))
        .onMessage(RegisterAgain.class, again -> onReregister())
        .onMessage(Admitted.class, this::onAdmitted)
        .onMessage(NewDispatcher.class, again -> onReregister())
        .onMessage(LeadershipLost.class, suspend -> onLeadershipLost())
        .onMessage(Send.class, message -> onSend(message.frame()))
        .onMessage(End.class, end -> end(end.reason()))
        .onMessage(Tick.class, this::onTick)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<AgentMessage> onConnectionEvent(FrameStream.Event event) {
    return switch (event) {
      case Opened opened -> acknowledged(this, opened.done());
      case Received received -> acknowledged(onFrame(received.frame()), received.done());
      case Closed closed -> end(closed.why());
    };
  }

  private static Behavior<AgentMessage> acknowledged(Behavior<AgentMessage> next, Runnable done) {
    done.run();
    return next;
  }

  private Behavior<AgentMessage> onFrame(Frame frame) {
    resetSilenceTimer();
    return switch (frame) {
      case Frame.Register register -> onRegister(register);
      case Frame.Describe describe ->
          forward(new DispatcherMessage.Describe(node, describe.description()));
      case Frame.Heartbeat heartbeat -> onHeartbeat(heartbeat);
      case Frame.Reports reports ->
          forward(
              new DispatcherMessage.Reports(
                  node, reports.batch(), reports.reports(), getContext().getSelf()));
      case Frame.Leave leave -> // With stopping(), the node is still stopping its tasks.
          forward(
              leave.stopping()
                  ? new DispatcherMessage.Leaving(node)
                  : new DispatcherMessage.Leave(node));
      case Frame.NetworksApplied applied ->
          forward(
              new DispatcherMessage.NetworksApplied(
                  node, applied.version(), applied.repairs(), getContext().getSelf()));
      case Frame.Answer answer -> onAnswer(answer);
      case Frame.Pace confirmed -> onPace(confirmed);
      // The nodes that this node's gossip reaches.
      case Frame.Neighbours neighbours -> onNeighbours(neighbours);
      // The node's Skep daemon restarts; its tasks keep running.
      case Frame.Stop stop -> forward(new DispatcherMessage.Stopping(node));
      case Frame.Assign f -> ignoreManagerFrame(f);
      case Frame.Networks f -> ignoreManagerFrame(f);
      case Frame.Stored f -> ignoreManagerFrame(f); // the reports are stored
      case Frame.Again f -> ignoreManagerFrame(f); // register again
      case Frame.Managers f -> ignoreManagerFrame(f);
      case Frame.Cell f -> ignoreManagerFrame(f); // join a gossip group
      case Frame.StandBy f -> ignoreManagerFrame(f); // keep spare sessions
      case Frame.Role f -> ignoreManagerFrame(f);
      case Frame.Clocks f -> ignoreManagerFrame(f); // the nodes with skewed clocks
      case Frame.Logs f -> ignoreManagerFrame(f);
      case Frame.LogsEnd f -> ignoreManagerFrame(f);
      case Frame.Tunnel f -> ignoreManagerFrame(f); // tunnel the Docker API
      case Frame.Ask f -> ignoreManagerFrame(f);
    };
  }

  private Behavior<AgentMessage> onSend(Frame frame) {
    if (frame instanceof Frame.Pace next) {
      pace = next;
      resetSilenceTimer();
    }
    return send(frame);
  }

  /** Replies immediately, so that each side wakes up once for both heartbeats. */
  private Behavior<AgentMessage> onHeartbeat(Frame.Heartbeat heartbeat) {
    if (heartbeat.well()) { // well(): healthy; conditions(): faults, such as a full disk
      forward(
          new DispatcherMessage.Heartbeat(
              node, getContext().getSelf(), heartbeat.at(), heartbeat.conditions()));
    } else if (!heartbeat.conditions().isEmpty()) {
      sessionServer.tell(
          new SessionServer.NodeUnhealthy(node, getContext().getSelf(), heartbeat.conditions()));
    }
    boolean due = System.nanoTime() - lastSentNanos >= interval.toNanos() / 4;
    return due ? send(new Frame.Heartbeat(true)) : this;
  }

  private Behavior<AgentMessage> onPace(Frame.Pace confirmed) {
    interval = confirmed.scale(settings.heartbeat());
    resetHeartbeatTimer();
    return this;
  }

  /** Restarts the timer that sends a heartbeat if the agent's own is late or missing. */
  private void resetHeartbeatTimer() {
    lastSentNanos = System.nanoTime();
    timers.startSingleTimer(Tick.HEARTBEAT, interval.plus(interval.dividedBy(4)));
  }

  private Behavior<AgentMessage> onNeighbours(Frame.Neighbours neighbours) {
    sessionServer.tell(new SessionServer.GossipReport(node, neighbours));
    return this;
  }

  private Behavior<AgentMessage> onAsk(AgentMessage.Ask ask) {
    pendingRequests.put(ask.id(), ask.replyTo());
    if (pendingRequests.size() > MAX_PENDING_REQUESTS) {
      pendingRequests.pollFirstEntry(); // Older agents never answer.
    }
    return send(new Frame.Ask(ask.id(), ask.question()));
  }

  private Behavior<AgentMessage> onAnswer(Frame.Answer answer) {
    ActorRef<? super DispatcherMessage.Answer> replyTo = pendingRequests.remove(answer.id());
    if (replyTo != null) {
      replyTo.tell(new DispatcherMessage.Answer(answer.id(), answer.answer()));
    }
    return this;
  }

  private Behavior<AgentMessage> ignoreManagerFrame(Frame frame) {
    LOG.warn("node {} sent {}, which only managers send", node, frame.getClass());
    return this;
  }

  private Behavior<AgentMessage> onRegister(Frame.Register register) {
    if (!register.node().equals(node)) {
      LOG.warn("node {} claims to be node {}", node, register.node());
      return end("the agent claims to be another node");
    }
    pendingRegistration = register;
    sessionServer.tell(new SessionServer.RequestAdmission(node, getContext().getSelf()));
    return this;
  }

  /** Registers the agent with the leader's dispatcher; {@code lacking}: tasks that lost secrets. */
  private Behavior<AgentMessage> onAdmitted(Admitted admitted) {
    dispatcher = admitted.dispatcher();
    Frame.Register register = pendingRegistration;
    if (register != null) {
      pendingRegistration = null;
      forward(
          new DispatcherMessage.Register(
              node, register.description(), register.lacking(), getContext().getSelf()));
    }
    return this;
  }

  private Behavior<AgentMessage> forward(DispatcherMessage message) {
    ActorRef<DispatcherMessage> to = dispatcher;
    if (to != null) {
      to.tell(message);
    }
    return this;
  }

  private Behavior<AgentMessage> onReregister() {
    dispatcher = null;
    return send(new Frame.Again());
  }

  private Behavior<AgentMessage> onLeadershipLost() {
    dispatcher = null;
    pendingRegistration = null;
    return this;
  }

  private Behavior<AgentMessage> onAssignments(Assignments assignments) {
    if (assignments.complete()) {
      sessionServer.tell(new SessionServer.RegistrationDone(getContext().getSelf()));
    }
    return sendAll(FrameCodec.split(assignments));
  }

  private Behavior<AgentMessage> sendAll(List<? extends Frame> parts) {
    for (Frame part : parts) {
      if (send(part) != this) {
        return Behaviors.stopped();
      }
    }
    return this;
  }

  /** Ends the session if the agent cannot keep up; on reconnecting it gets all assignments. */
  private Behavior<AgentMessage> send(Frame frame) {
    resetHeartbeatTimer();
    return out.send(frame) ? this : end("the agent does not keep up");
  }

  private Behavior<AgentMessage> onTick(Tick tick) {
    return switch (tick) {
      case HEARTBEAT -> send(new Frame.Heartbeat(true));
      case SILENT -> end("silent for " + pace.scale(settings.silenceTimeout()).toMillis() + " ms");
    };
  }

  private void resetSilenceTimer() {
    timers.startSingleTimer(Tick.SILENT, pace.scale(settings.silenceTimeout()));
  }

  private Behavior<AgentMessage> end(String reason) {
    LOG.info("session of node {} closed: {}", node, reason);
    return Behaviors.stopped();
  }

  private Behavior<AgentMessage> onPostStop() {
    out.end();
    return this;
  }
}
