package io.skep.agent.transfer;

import io.skep.protocol.Cargo;
import java.io.IOException;

/**
 * Sends and receives one kind of cargo, such as an image or a volume, between two nodes. Each call
 * runs on its own platform thread, which is interrupted if the transfer is cancelled. A transfer
 * has succeeded when both calls have returned, and may be repeated at any time. Exception messages
 * are shown to users. Let failures of the link itself propagate unchanged, because the other end
 * knows their reason.
 */
public interface Carrier<C extends Cargo> {
  Class<C> cargoType();

  /** Runs on the source node. */
  void send(C cargo, Link link) throws IOException;

  /** Runs on the destination node. */
  void receive(C cargo, Link link) throws IOException;
}
