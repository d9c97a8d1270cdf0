package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;

/** Messages to the actor of a session with a manager, other than those from the agent. */
sealed interface LinkEvent extends DispatcherMessage {
  record ConnectionEvent(FrameStream.Event event) implements LinkEvent {}

  record Send(Frame frame) implements LinkEvent {}

  /** Promotes an idle standby session to be the agent's active session. */
  record Activate() implements LinkEvent {}

  record End(String reason) implements LinkEvent {}

  /** Timers: SILENT fires when nothing was received for too long, IDLE when nothing was sent. */
  enum Tick implements LinkEvent {
    SILENT,
    IDLE
  }
}
