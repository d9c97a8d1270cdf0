package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import org.apache.pekko.actor.typed.ActorRef;

/** Messages to {@link AgentLink} from its own connection attempts and sessions. */
sealed interface LinkUpdate extends AgentLink.Message {
  /** A connection attempt has succeeded, and needs an actor for its session. */
  record Open(long attempt, FrameStream.Out out, ActorRef<ActorRef<DispatcherMessage>> replyTo)
      implements LinkUpdate {}

  /** The manager has sent its first message in this session. */
  record Live(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  record ManagersReceived(ActorRef<DispatcherMessage> session, Frame.Managers managers)
      implements LinkUpdate {}

  record RoleReceived(Frame.Role role) implements LinkUpdate {}

  /** The leader has sent the nodes whose clocks are wrong. */
  record ClocksReceived(ActorRef<DispatcherMessage> session, Frame.Clocks clocks)
      implements LinkUpdate {}

  /** The manager has sent assignments, so it leads. */
  record AssignmentsReceived(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  record Failed(long attempt, String reason) implements LinkUpdate {}

  record Ended(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  enum Timer implements LinkUpdate {
    RETRY,
    DOUBTFUL_LEADER,
    NO_LEADER,
    STAND_BY
  }

  /** A session has started with, or changed to, this factor on heartbeat intervals. */
  record PaceReceived(Frame.Pace pace) implements LinkUpdate {}

  record TunnelRequested(Frame.Tunnel tunnel) implements LinkUpdate {}

  /** The leader has assigned this node to a gossip group (cell). */
  record CellReceived(Frame.Cell cell) implements LinkUpdate {}

  /** The manager asks the agent to keep idle standby sessions with the other managers. */
  record StandbyRequested() implements LinkUpdate {}

  /** The list of managers and the leader, as received over a standby session. */
  record StandbyManagersReceived(Frame.Managers managers) implements LinkUpdate {}
}
