package io.skep.transport;

import java.net.InetSocketAddress;

/** The current leader, as far as a manager knows. */
public sealed interface LeaderInfo {
  /** This manager is the leader. */
  record Here() implements LeaderInfo {}

  /** Another manager is the leader; this is the address of its control port. */
  record At(InetSocketAddress address) implements LeaderInfo {}

  record Unknown() implements LeaderInfo {}
}
