package io.skep.membership;

/** Whether a node is alive, according to the gossip protocol among the nodes. */
public enum Liveness {
  /** The node answers heartbeats. */
  REACHABLE,
  /** The node was a member, but does not answer heartbeats any more. */
  UNREACHABLE
}
