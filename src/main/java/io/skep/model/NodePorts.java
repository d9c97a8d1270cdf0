package io.skep.model;

import java.util.stream.IntStream;

/**
 * Which ports a node tries for Raft and gossip. Nothing holds them while the node is stopped, nor
 * the Raft port of a worker. So they follow from the control port, and are no ephemeral ports.
 */
public record NodePorts(int control) {
  private static final int USUAL_CONTROL = 2377;
  private static final int USUAL_RAFT = 2378;
  private static final int USUAL_GOSSIP = 7946;

  /** By default, the ephemeral ports of Linux end below this one. */
  private static final int FIRST_SPARE = 61_000;

  private static final int SPARES = 65_536 - FIRST_SPARE;

  public int raft() {
    return control == USUAL_CONTROL ? USUAL_RAFT : spare().findFirst().orElseThrow();
  }

  public int gossip() {
    return control == USUAL_CONTROL ? USUAL_GOSSIP : spare().skip(1).findFirst().orElseThrow();
  }

  /** The ports to try if one of the two is taken. */
  public IntStream others() {
    return spare().skip(control == USUAL_CONTROL ? 0 : 2);
  }

  private IntStream spare() {
    return IntStream.range(0, SPARES)
        .map(step -> FIRST_SPARE + (2 * control + step) % SPARES)
        .filter(port -> port != control);
  }
}
