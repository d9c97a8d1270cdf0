package io.skep.dispatcher;

import io.skep.protocol.AgentMessage;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import org.apache.pekko.actor.typed.ActorRef;

/** The messages that a {@link RemoteAgent} session receives besides the dispatcher's. */
sealed interface SessionEvent extends AgentMessage {
  record ConnectionEvent(FrameStream.Event event) implements SessionEvent {}

  /** The session may register with this dispatcher now. */
  record Admitted(ActorRef<DispatcherMessage> dispatcher) implements SessionEvent {}

  /** There is a new dispatcher, with which the agent must register again. */
  record NewDispatcher() implements SessionEvent {}

  /** This manager has lost the leadership and can accept no reports. */
  record LeadershipLost() implements SessionEvent {}

  record Send(Frame frame) implements SessionEvent {}

  record End(String reason) implements SessionEvent {}

  /** Timers: a heartbeat is due, or the agent has been silent for too long. */
  enum Tick implements SessionEvent {
    HEARTBEAT,
    SILENT
  }
}
