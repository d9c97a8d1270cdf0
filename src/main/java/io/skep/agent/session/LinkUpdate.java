package io.skep.agent.session;

import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.Frame;
import io.skep.protocol.FrameStream;
import org.apache.pekko.actor.typed.ActorRef;

/** Messages to an agent's {@link AgentLink} from its connections (sessions) to managers. */
sealed interface LinkUpdate extends AgentLink.Message {
  /** A connection attempt has succeeded, and needs an actor for its session. */
  record Open(long attempt, FrameStream.Sender out, ActorRef<ActorRef<DispatcherMessage>> replyTo)
      implements LinkUpdate {}

  /** The manager has sent its first message in this session. */
  record FirstMessage(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  record ManagersReceived(ActorRef<DispatcherMessage> session, Frame.Managers managers)
      implements LinkUpdate {}

  record RoleReceived(Frame.Role role) implements LinkUpdate {}

  /** The leader has sent the nodes whose clocks are wrong. */
  record ClocksReceived(ActorRef<DispatcherMessage> session, Frame.Clocks clocks)
      implements LinkUpdate {}

  /** The manager has sent task assignments, so it is the leader. */
  record AssignmentsReceived(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  record Failed(long attempt, String reason) implements LinkUpdate {}

  record Ended(ActorRef<DispatcherMessage> session) implements LinkUpdate {}

  enum Timer implements LinkUpdate {
    RETRY,
    DOUBTFUL_LEADER, // Try a reported leader although it was unreachable or has an old term.
    NO_LEADER, // Leave a manager that neither leads nor knows the leader.
    STAND_BY // Open the idle standby sessions with the other managers.
  }

  /** The manager has set the pace: the factor by which heartbeat intervals are multiplied. */
  record PaceReceived(Frame.Pace pace) implements LinkUpdate {}

  /** The leader asks the agent to tunnel the node's Docker API to a manager. */
  record TunnelRequested(Frame.Tunnel tunnel) implements LinkUpdate {}

  /** The leader has assigned this node to a gossip group (cell). */
  record GossipGroupReceived(Frame.Cell cell) implements LinkUpdate {}

  /** The manager asks the agent to keep idle standby sessions with the other managers. */
  record StandbyRequested() implements LinkUpdate {}

  /** The list of managers and the leader, as received over a standby session. */
  record StandbyManagersReceived(Frame.Managers managers) implements LinkUpdate {}
}
