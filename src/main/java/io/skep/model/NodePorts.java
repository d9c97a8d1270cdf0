package io.skep.model;

import java.util.stream.IntStream;

/**
 * Chooses a node's Raft and gossip ports from its control port. They lie outside the ephemeral
 * range, because another socket could otherwise take them while they are unbound: when the node is
 * stopped, or, for the Raft port, while the node is a worker.
 */
public record NodePorts(int control) {
  private static final int DEFAULT_CONTROL = 2377;
  private static final int DEFAULT_RAFT = 2378;
  private static final int DEFAULT_GOSSIP = 7946;

  /** The first port above the default ephemeral range of Linux. */
  private static final int FIRST_SPARE = 61_000;

  private static final int SPARE_COUNT = 65_536 - FIRST_SPARE;

  public int raft() {
    return control == DEFAULT_CONTROL ? DEFAULT_RAFT : sparePorts().findFirst().orElseThrow();
  }

  public int gossip() {
    return control == DEFAULT_CONTROL
        ? DEFAULT_GOSSIP
        : sparePorts().skip(1).findFirst().orElseThrow();
  }

  /** Returns the ports to try if the Raft or gossip port is in use. */
  public IntStream fallbacks() {
    return sparePorts().skip(control == DEFAULT_CONTROL ? 0 : 2);
  }

  private IntStream sparePorts() {
    return IntStream.range(0, SPARE_COUNT)
        .map(step -> FIRST_SPARE + (2 * control + step) % SPARE_COUNT)
        .filter(port -> port != control);
  }
}
