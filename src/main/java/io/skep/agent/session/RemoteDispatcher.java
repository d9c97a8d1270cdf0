package io.skep.agent.session;

import io.skep.agent.session.LinkEvent.ConnectionEvent;
import io.skep.agent.session.LinkEvent.End;
import io.skep.agent.session.LinkEvent.Tick;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AgentMessage.ReportsStored;
import io.skep.protocol.AssignmentAssembler;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.DispatcherMessage.Answer;
import io.skep.protocol.DispatcherMessage.Describe;
import io.skep.protocol.DispatcherMessage.Heartbeat;
import io.skep.protocol.DispatcherMessage.Leave;
import io.skep.protocol.DispatcherMessage.Leaving;
import io.skep.protocol.DispatcherMessage.NetworksApplied;
import io.skep.protocol.DispatcherMessage.Register;
import io.skep.protocol.DispatcherMessage.Reports;
import io.skep.protocol.DispatcherMessage.Stopping;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameException;
import io.skep.protocol.FrameStream;
import io.skep.protocol.FrameStream.Event.Closed;
import io.skep.protocol.FrameStream.Event.Opened;
import io.skep.protocol.FrameStream.Event.Received;
import io.skep.protocol.SessionActor;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Local proxy for the dispatcher (which assigns tasks) of a manager on another host: an actor that
 * relays between the agent and one connection, and stops when the connection closes. Its timeouts
 * are multiplied by the pace, a factor that the manager raises in large swarms. The link is the
 * actor that keeps the agent connected. A heartbeat with {@code true} reports a healthy node.
 */
final class RemoteDispatcher extends AbstractBehavior<DispatcherMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteDispatcher.class);

  /** A heartbeat is sent when nothing else was sent for this long. */
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(2);

  private final String manager;
  private final FrameStream.Sender out;
  private final ActorRef<AgentMessage> agent;
  private final ActorRef<AgentLink.Message> link;
  private final LinkSettings settings;
  private final LogStreams logs;
  private final TimerScheduler<DispatcherMessage> timers;
  private final AssignmentAssembler assembler = new AssignmentAssembler();
  private boolean hasReceived;
  private Frame.Pace pace;

  /** In a standby session, the latest frame of each type that carries state; otherwise null. */
  private @Nullable Map<Class<?>, Frame> standbyFrames;

  private RemoteDispatcher(
      ActorContext<DispatcherMessage> context,
      TimerScheduler<DispatcherMessage> timers,
      String manager,
      FrameStream.Sender out,
      ActorRef<AgentMessage> agent,
      ActorRef<AgentLink.Message> link,
      LinkSettings settings,
      LogStreams logs,
      Frame.Pace previousPace,
      boolean isStandby) {
    super(context);
    this.standbyFrames = isStandby ? new LinkedHashMap<>() : null;
    this.pace = previousPace;
    this.timers = timers;
    this.manager = manager;
    this.out = out;
    this.agent = agent;
    this.link = link;
    this.settings = settings;
    this.logs = logs;
    resetSilenceTimer();
    resetHeartbeatTimer();
  }

  /**
   * Creates the actor of one session. {@code previousPace} applies until the first frame arrives. A
   * standby session forwards only the list of managers, until it is activated for a failover.
   */
  static Behavior<DispatcherMessage> create(
      String manager,
      FrameStream.Sender out,
      ActorRef<AgentMessage> agent,
      ActorRef<AgentLink.Message> link,
      LinkSettings settings,
      LogStreams logs,
      Frame.Pace previousPace,
      boolean isStandby) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new RemoteDispatcher(
                        context,
                        timers,
                        manager,
                        out,
                        agent,
                        link,
                        settings,
                        logs,
                        previousPace,
                        isStandby)));
  }

  /** The agent's end of a connection attempt. Once open, it asks {@link AgentLink} for an actor. */
  static SessionActor<DispatcherMessage> sessionEndpoint(
      ActorSystem<?> system, ActorRef<AgentLink.Message> link, long attempt) {
    return new SessionActor<DispatcherMessage>(
        out ->
            AskPattern.ask(
                link,
                (ActorRef<ActorRef<DispatcherMessage>> replyTo) ->
                    new LinkUpdate.Open(attempt, out, replyTo),
                FrameStream.OPEN_TIMEOUT,
                system.scheduler()),
        ConnectionEvent::new);
  }

  @Override
  public Receive<DispatcherMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(ConnectionEvent.class, it -> onConnectionEvent(it.event()))
        .onMessage(
            Register.class,
            it -> send(new Frame.Register(it.node(), it.description(), it.needPayloads())))
        .onMessage(Describe.class, it -> send(new Frame.Describe(it.description())))
        .onMessage(Heartbeat.class, it -> send(new Frame.Heartbeat(true, it.at(), it.conditions())))
        .onMessage(
            DispatcherMessage.Unhealthy.class,
            it -> send(new Frame.Heartbeat(false, null, it.conditions())))
        .onMessage(Reports.class, it -> send(new Frame.Reports(it.batch(), it.reports())))
        .onMessage(
            NetworksApplied.class,
            it -> send(new Frame.NetworksApplied(it.version(), it.repairs())))
        .onMessage(Answer.class, it -> send(new Frame.Answer(it.id(), it.answer())))
        .onMessage(Leaving.class, it -> send(new Frame.Leave(true))) // still stopping its tasks
        .onMessage(Leave.class, it -> send(new Frame.Leave(false)))
        .onMessage(Stopping.class, it -> send(new Frame.Stop()))
        .onMessage(LinkEvent.Send.class, it -> send(it.frame()))
        .onMessage(LinkEvent.Activate.class, it -> activate())
        .onMessage(Tick.class, this::onTick)
        .onMessage(End.class, end -> end(end.reason()))
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  private Behavior<DispatcherMessage> onConnectionEvent(FrameStream.Event event) {
    return switch (event) {
      case Opened opened -> acknowledged(this, opened.done());
      case Received(Frame frame, Runnable done) ->
          acknowledged(
              standbyFrames == null ? onFrame(frame) : onStandbyFrame(standbyFrames, frame), done);
      case Closed closed -> end(closed.why());
    };
  }

  private static Behavior<DispatcherMessage> acknowledged(
      Behavior<DispatcherMessage> next, Runnable done) {
    done.run();
    return next;
  }

  private Behavior<DispatcherMessage> onStandbyFrame(
      Map<Class<?>, Frame> latestFrames, Frame frame) {
    resetSilenceTimer();
    switch (frame) {
      case Frame.Pace _,
          Frame.StandBy _,
          Frame.Managers _,
          Frame.Role _,
          Frame.Cell _,
          Frame.Clocks _ ->
          latestFrames.put(frame.getClass(), frame);
      default -> {
        // All other frames concern only a registered agent.
      }
    }
    if (frame instanceof Frame.Managers managers) {
      link.tell(new LinkUpdate.StandbyManagersReceived(managers));
    }
    if (frame instanceof Frame.Pace next) {
      pace = next;
      resetSilenceTimer();
      return send(next);
    }
    return this;
  }

  /** Activates a standby session, and replays the saved frames as if they had just arrived. */
  private Behavior<DispatcherMessage> activate() {
    Map<Class<?>, Frame> latestFrames = standbyFrames == null ? Map.of() : standbyFrames;
    standbyFrames = null;
    link.tell(new LinkUpdate.PaceReceived(pace));
    for (Frame frame : latestFrames.values()) {
      if (onFrame(frame) != this) {
        return Behaviors.stopped();
      }
    }
    return this;
  }

  private Behavior<DispatcherMessage> onFrame(Frame frame) {
    resetSilenceTimer();
    if (!hasReceived) {
      hasReceived = true;
      setPace(frame instanceof Frame.Pace first ? first : Frame.Pace.NORMAL);
      link.tell(new LinkUpdate.FirstMessage(getContext().getSelf()));
    }
    switch (frame) {
      case Frame.Assign part -> {
        return onAssignmentPart(part);
      }
      case Frame.Pace next -> {
        setPace(next);
        return send(next);
      }
      case Frame.Networks networks -> agent.tell(new AgentMessage.Networks(networks.update()));
      case Frame.Stored stored -> agent.tell(new ReportsStored(stored.batch()));
      case Frame.Again again -> agent.tell(new AgentMessage.RegisterAgain(getContext().getSelf()));
      case Frame.Managers managers ->
          link.tell(new LinkUpdate.ManagersReceived(getContext().getSelf(), managers));
      case Frame.Role role -> link.tell(new LinkUpdate.RoleReceived(role));
      case Frame.Clocks clocks -> // nodes whose clocks are skewed
          link.tell(new LinkUpdate.ClocksReceived(getContext().getSelf(), clocks));
      // A cell is a gossip group that this node must join.
      case Frame.Cell cell -> link.tell(new LinkUpdate.GossipGroupReceived(cell));
      case Frame.StandBy _ -> link.tell(new LinkUpdate.StandbyRequested());
      case Frame.Logs request -> logs.open(manager, request);
      // A manager wants access to this node's Docker API.
      case Frame.Tunnel request -> link.tell(new LinkUpdate.TunnelRequested(request));
      case Frame.LogsEnd ended -> logs.close(ended.id());
      case Frame.Ask ask ->
          agent.tell(new AgentMessage.Ask(ask.id(), ask.question(), getContext().getSelf()));
      case Frame.Heartbeat heartbeat -> {
        // Any frame resets the silence timer, and a heartbeat carries nothing else.
      }
      case Frame.Register f -> warnUnexpected(f);
      case Frame.Describe f -> warnUnexpected(f);
      case Frame.Reports f -> warnUnexpected(f);
      case Frame.NetworksApplied f -> warnUnexpected(f);
      case Frame.Answer f -> warnUnexpected(f);
      case Frame.Leave f -> warnUnexpected(f);
      case Frame.Neighbours f -> warnUnexpected(f);
      case Frame.Stop f -> warnUnexpected(f);
    }
    return this;
  }

  private void setPace(Frame.Pace next) {
    if (!next.equals(pace)) {
      pace = next;
      link.tell(new LinkUpdate.PaceReceived(next));
      resetSilenceTimer();
      resetHeartbeatTimer();
    }
  }

  private void warnUnexpected(Frame frame) {
    LOG.warn("manager {} sent {}, which agents send", manager, frame.getClass());
  }

  private Behavior<DispatcherMessage> onAssignmentPart(Frame.Assign part) {
    try {
      assembler
          .add(part)
          .ifPresent(
              assignments -> {
                agent.tell(assignments);
                link.tell(new LinkUpdate.AssignmentsReceived(getContext().getSelf()));
              });
      return this;
    } catch (FrameException e) {
      return end(String.valueOf(e.getMessage()));
    }
  }

  private Behavior<DispatcherMessage> send(Frame frame) {
    resetHeartbeatTimer();
    return out.send(frame) ? this : end("the connection is closed or congested");
  }

  private Behavior<DispatcherMessage> onTick(Tick tick) {
    return switch (tick) {
      case IDLE -> send(new Frame.Heartbeat(false));
      case SILENT -> end("silent for " + pace.scale(settings.silenceTimeout()).toMillis() + " ms");
    };
  }

  private void resetSilenceTimer() {
    timers.startSingleTimer(Tick.SILENT, pace.scale(settings.silenceTimeout()));
  }

  private void resetHeartbeatTimer() {
    timers.startSingleTimer(Tick.IDLE, pace.scale(HEARTBEAT_INTERVAL));
  }

  private Behavior<DispatcherMessage> end(String reason) {
    // While no manager responds, an attempt ends about every second; don't flood the log.
    Level level = hasReceived ? Level.INFO : Level.DEBUG;
    LOG.atLevel(level).log("the session with manager {} ends: {}", manager, reason);
    return Behaviors.stopped();
  }

  private Behavior<DispatcherMessage> onStopped() {
    out.end();
    logs.closeAll();
    return this;
  }
}
