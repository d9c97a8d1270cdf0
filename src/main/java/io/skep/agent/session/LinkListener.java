package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives what managers send to this node besides assignments. Calls do not overlap; must not
 * block.
 */
public interface LinkListener {
  /** The managers, and the leader's gossip address. Worth storing for the next start. */
  void managers(Frame.Managers managers);

  /** The role that this node should have, {@code worker} or {@code manager}; may be repeated. */
  void role(String role);

  /** Follows each {@link #role}; see {@link Frame.Role#policy}. */
  default void policy(@Nullable String mark) {}

  /** The nodes whose clocks are wrong, as seen by the leader. Valid until {@link #disconnected}. */
  void clocks(List<Frame.Clock> apart);

  /** A manager could not be reached, for this reason; the next one is tried. */
  void notReached(String why);

  /** The session with the leader was lost, so what it sent may be outdated. */
  void disconnected();

  /** The pace of heartbeats has changed with the size of the swarm. */
  default void pace(Frame.Pace pace) {}

  /** A manager wants to reach this node's engine. */
  default void tunnel(Frame.Tunnel wanted) {}

  /** This node gossips in another cell than the managers; see {@link AgentLink.Report}. */
  default void cell(Frame.Cell cell) {}
}
