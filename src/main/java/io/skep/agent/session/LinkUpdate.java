package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import org.apache.pekko.actor.typed.ActorRef;

/** Messages to a link from its own connection attempts and sessions. */
sealed interface LinkUpdate extends AgentLink.Message {
  /** The connection attempt with this number needs an actor. */
  record Open(long attempt, FrameStream.Out out, ActorRef<ActorRef<DispatcherMessage>> replyTo)
      implements LinkUpdate {}

  /** The manager has sent its first message in this session. */
  record Live(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  /** The manager has sent the list of managers and the leader. */
  record ManagersReceived(ActorRef<DispatcherMessage> session, Frame.Managers managers)
      implements LinkUpdate {}

  /** The manager has sent the role that this node should have. */
  record RoleReceived(Frame.Role role) implements LinkUpdate {}

  /** The leader has sent the nodes whose clocks are wrong. */
  record ClocksReceived(ActorRef<DispatcherMessage> session, Frame.Clocks clocks)
      implements LinkUpdate {}

  /** The manager has sent assignments, so it leads. */
  record AssignmentsReceived(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  /** The connection attempt with this number failed. */
  record Failed(long attempt, String why) implements LinkUpdate {}

  /** The session has ended. */
  record Ended(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  /** Timers of the link. */
  enum Timer implements LinkUpdate {
    RETRY,
    DOUBT,
    LOBBY,
    STAND_BY
  }

  /** A session has begun with this pace of heartbeats, or has changed to it. */
  record PaceReceived(Frame.Pace pace) implements LinkUpdate {}

  /** A manager wants to reach the engine. */
  record TunnelWanted(Frame.Tunnel tunnel) implements LinkUpdate {}

  /** The leader has named the cell of this node's gossip. */
  record CellReceived(Frame.Cell cell) implements LinkUpdate {}

  /** The manager wants the agent to stand by at the others. */
  record StandByWanted() implements LinkUpdate {}

  /** A manager at which the agent stands by has sent the list of managers and the leader. */
  record Overheard(Frame.Managers managers) implements LinkUpdate {}
}
