package io.skep.transport;

import java.net.InetSocketAddress;

/** The current leader, as far as a manager knows. */
public sealed interface LeaderInfo {
  /** This manager is the leader. */
  record ThisNode() implements LeaderInfo {}

  /** Another manager is the leader; this is the address of its control port. */
  record OtherNode(InetSocketAddress address) implements LeaderInfo {}

  record Unknown() implements LeaderInfo {}
}
