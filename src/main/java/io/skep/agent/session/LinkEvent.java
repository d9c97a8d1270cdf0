package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;

/** Messages to a session with a manager, besides those from the agent. */
sealed interface LinkEvent extends DispatcherMessage {
  /** An event of the session's connection. */
  record Wire(FrameStream.Event event) implements LinkEvent {}

  /** Send this frame to the manager. */
  record Send(Frame frame) implements LinkEvent {}

  /** A session that stood by is now the agent's. */
  record Adopt() implements LinkEvent {}

  /** Close the session. */
  record End(String why) implements LinkEvent {}

  /** Timers of the session. */
  enum Tick implements LinkEvent {
    SILENT,
    IDLE
  }
}
