package io.skep.agent.session;

import io.skep.protocol.Frame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Receives what managers send to this node, except tasks. Calls never overlap; must not block. */
public interface LinkListener {
  /** The managers, and the leader's gossip address, which the node can store for its next start. */
  void onManagers(Frame.Managers managers);

  /** The role that this node should have, {@code worker} or {@code manager}; may be repeated. */
  void onRole(String role);

  /** Follows each {@link #onRole}, with a value that changes when the certificate policy does. */
  default void onCertificatePolicy(@Nullable String policyVersion) {}

  /** The nodes whose clocks the leader finds wrong. Valid until {@link #onDisconnected}. */
  void onSkewedClocks(List<Frame.Clock> skewed);

  /** A manager could not be reached; the next one will be tried. */
  void onUnreachable(String reason);

  /** The session with the leader was lost, so what it sent may be outdated. */
  void onDisconnected();

  /** The factor on heartbeat intervals and timeouts has changed with the swarm's size. */
  default void onPace(Frame.Pace pace) {}

  /** A manager asks this node to open a tunnel from that manager to the node's Docker API. */
  default void onTunnelRequest(Frame.Tunnel request) {}

  /** This node is not in the managers' gossip group (cell), so it should report its peers. */
  default void onGossipGroup(Frame.Cell cell) {}
}
