package io.skep.model;

import java.util.stream.IntStream;

/**
 * Chooses a node's Raft and gossip ports from its control port. They lie outside the ephemeral
 * range, because another socket could otherwise take them while they are unbound: when the node is
 * stopped, or, for the Raft port, while the node is a worker.
 */
public record NodePorts(int control) {
  private static final int USUAL_CONTROL = 2377;
  private static final int USUAL_RAFT = 2378;
  private static final int USUAL_GOSSIP = 7946;

  /** The first port above the default ephemeral range of Linux. */
  private static final int FIRST_SPARE = 61_000;

  private static final int SPARES = 65_536 - FIRST_SPARE;

  public int raft() {
    return control == USUAL_CONTROL ? USUAL_RAFT : spare().findFirst().orElseThrow();
  }

  public int gossip() {
    return control == USUAL_CONTROL ? USUAL_GOSSIP : spare().skip(1).findFirst().orElseThrow();
  }

  /** Returns the ports to try if the Raft or gossip port is in use. */
  public IntStream others() {
    return spare().skip(control == USUAL_CONTROL ? 0 : 2);
  }

  private IntStream spare() {
    return IntStream.range(0, SPARES)
        .map(step -> FIRST_SPARE + (2 * control + step) % SPARES)
        .filter(port -> port != control);
  }
}
