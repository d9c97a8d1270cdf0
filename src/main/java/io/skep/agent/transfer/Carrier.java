package io.skep.agent.transfer;

import io.skep.protocol.Cargo;
import java.io.IOException;

/**
 * Sends and receives one kind of cargo. Each call has a platform thread of its own, which is
 * interrupted when nobody wants the transfer any more. A transfer has succeeded when both calls
 * have returned, and may be repeated at any time. The message of a failure is shown to users; one
 * of the link itself is passed on as it is, since the other end knows the reason.
 */
public interface Carrier<C extends Cargo> {
  /** Returns the kind. */
  Class<C> kind();

  /** Does the part of the node that has the cargo. */
  void send(C cargo, Link link) throws IOException;

  /** Does the part of the node that gets the cargo. */
  void receive(C cargo, Link link) throws IOException;
}
